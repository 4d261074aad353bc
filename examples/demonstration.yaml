# For the orders that ./start.sh makes up:  ./bin/monitor -c examples/demonstration.yaml --listen 9464
# The page then shows what was ordered, and finds a customer by e-mail address or name.
monitor:
  fields: "E-mail=customer_info.email, Name=customer_info.name, Items=items"
  show_message: true
