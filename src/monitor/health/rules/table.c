#include "monitor/health/rules/shared.h"

const struct health_rule *const health_rules[HEALTH_RULES] = {
    [HEALTH_DISK] = &rule_disk,           [HEALTH_FRESHNESS] = &rule_freshness,
    [HEALTH_PROCESSOR] = &rule_processor, [HEALTH_PROGRESS] = &rule_progress,
    [HEALTH_SERVICES] = &rule_services,   [HEALTH_SUCCESS] = &rule_success,
    [HEALTH_ERRORS] = &rule_errors,       [HEALTH_DLQ] = &rule_dlq,
    [HEALTH_LATENCY] = &rule_latency,     [HEALTH_INTEGRITY] = &rule_integrity,
    [HEALTH_INCIDENTS] = &rule_incidents, [HEALTH_OVERDUE] = &rule_overdue,
    [HEALTH_READER] = &rule_reader,       [HEALTH_SETUP] = &rule_setup,
    [HEALTH_ASSUMED] = &rule_assumed,
};
