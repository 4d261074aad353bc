#pragma once

#include "monitor/health/figures.h"

/* The rules that only a trace has, or that mean something else there. A trace processes nothing, so
 * they ask two things: does the trace still see Kafka, and do the services keep up? All times are
 * those of Kafka's records, so a first start on an old topic raises no alarm about last week. The
 * figures must have `services`. Pure. */

/* A refusal is an alarm for so long, and after that a note. */
#define TRACE_RULES_RECENT_MS (INT64_C(15) * 60 * 1000)

/* For a trace that runs. Whether it runs is judged as for any tracker. */
struct health_finding trace_rules_freshness(const struct figures *f);

/* For a trace that reaches Kafka. */
struct health_finding trace_rules_progress(const struct figures *f);

struct health_finding trace_rules_services(const struct figures *f);
struct health_finding trace_rules_refusals(const struct figures *f);

/* These two rules name only the worst service and the newest cause. The next functions judge any
 * other one. Only a service whose level is not OK has a finding. */
enum level trace_rules_service_level(const struct figures *f, const struct service *v);
struct health_finding trace_rules_service(const struct figures *f, const struct service *v);
enum level trace_rules_refusal_level(const struct figures *f, const struct inbox_cause *c);
