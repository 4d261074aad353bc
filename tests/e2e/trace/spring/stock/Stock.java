package stock;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.kafka.annotation.BackOff;
import org.springframework.kafka.annotation.KafkaListener;
import org.springframework.kafka.annotation.RetryableTopic;

/**
 * A service as people write it with Spring, for the trace to look at. The key of a record is its order's id.
 *
 * <p>An id that ends in 3 fails until there is a file "restocked", and one that ends in 7 fails once. An id that ends
 * in 9 fails once too, and then its retry does not return until there is a file "continue".
 */
@SpringBootApplication
public class Stock {
    private final Set<String> failedOnce = ConcurrentHashMap.newKeySet();

    public static void main(String[] arguments) {
        SpringApplication.run(Stock.class, arguments);
    }

    @RetryableTopic(attempts = "3", backOff = @BackOff(delay = 200, multiplier = 2))
    @KafkaListener(topics = "${topic}", groupId = "${group}")
    void reserve(ConsumerRecord<String, String> order) throws InterruptedException {
        String id = order.key();

        if (id.endsWith("3") && !Files.exists(Path.of("restocked"))) {
            throw new IllegalStateException("the article of order " + id + " is out of stock");
        }
        if ((id.endsWith("7") || id.endsWith("9")) && failedOnce.add(id)) {
            throw new IllegalArgumentException("the warehouse did not answer");
        }
        while (id.endsWith("9") && !Files.exists(Path.of("continue"))) {
            Thread.sleep(50);
        }
        System.out.println("reserved " + id);
    }
}
