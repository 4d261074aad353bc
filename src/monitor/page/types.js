// What the monitor answers, as far as the page uses it. Only the type checker reads this file. Times are RFC 3339.

/**
 * @typedef {'ok'|'unknown'|'warn'|'crit'} Level
 * @typedef {{currency: ?string, total: number}} Amount
 */

/**
 * @typedef {object} Report /json: see docs/monitor.schema.json
 * @property {string} at
 * @property {Level} health
 * @property {string} state what the tracker is doing
 * @property {Finding[]} reasons
 * @property {{note: string, text: string, is_doubt: boolean}[]} notes
 * @property {?string} contact
 * @property {?string} stale_since
 * @property {?number} rate_10s
 * @property {?number} received_60s
 * @property {{percent: ?number, is_minimum: boolean, seconds: ?number, processed: number, refused: number}} success_rate
 * @property {{messages: ?number}} lag
 * @property {{topic: string}[]} partitions
 * @property {{level: 'whole'|'hole'|'reading'|'missing', why: ?string}} coverage
 * @property {Orders} orders
 * @property {{open: number, is_complete: boolean, is_known: boolean, at_watcher: boolean}} refusals
 * @property {{orders: number, expired: number, cause_count: number, causes: RetryingCause[]}} retrying_orders
 * @property {?{services: Service[], known_until: ?string, former_services: {name: string, remark: string}[]}} trace
 */

/**
 * @typedef {object} Finding
 * @property {string} rule
 * @property {Level} level
 * @property {?string} tracker
 * @property {string} what
 * @property {?string} since
 * @property {?string} until
 * @property {?string} ends of a pause
 * @property {?number} count
 * @property {boolean} waits
 * @property {boolean} is_minimum
 * @property {?string} service
 * @property {?string} cause
 * @property {?string} remedy
 * @property {string} guide
 * @property {boolean} is_repeat
 */

/**
 * @typedef {Omit<Finding, 'rule' | 'guide' | 'is_repeat'> & {text: ?string, guide: ?string, key: ?string, list: ?string,
 *   is_about_orders: boolean, ends_by_hand: boolean}} Problem an entry of the banner; a note has only its `text`
 */

/**
 * @typedef {object} Orders
 * @property {number} orders
 * @property {number} open
 * @property {number} overdue
 * @property {Record<Ending, number>} endings
 * @property {boolean} has_guessed_endings
 * @property {?string} lacks
 * @property {Status[]} statuses in the order in which orders reach them
 */

/**
 * @typedef {object} Status
 * @property {string} status
 * @property {number} orders
 * @property {Ending} ending
 * @property {boolean} is_final
 * @property {Record<string, number>} value by currency, the usual one first
 * @property {number} today
 * @property {number} overdue
 * @property {number} without_limit
 * @property {number} without_beginning
 * @property {?string} oldest_since
 * @property {string} oldest_id
 */

/**
 * @typedef {'open'|'done'|'failed'|'closed'} Ending
 * @typedef {{orders: number, ending: Ending, examples: string[], steps: {label: string, is_new: boolean}[]}} Route
 * @typedef {{is_confirmed: boolean, has_new_statuses: boolean, routes: Route[], others: Record<Ending, number>,
 *   command: string}} Routes /routes
 */

/**
 * @typedef {object} Service
 * @property {string} name
 * @property {string[]} topics
 * @property {'ok'|'silent'|'stuck'|'unknown'} state
 * @property {boolean} is_behind only while its state is "ok"
 * @property {?number} members
 * @property {number} waiting_orders
 * @property {?string} oldest_waiting
 * @property {number} retrying
 * @property {number} refused
 * @property {boolean} knows_refusals
 * @property {boolean} [lacks_commit] so more may wait than is counted
 * @property {boolean} [is_commit_late]
 * @property {string[]} [inferred_topics] only its dead letters show that it reads them
 * @property {string} remark
 */

/**
 * @typedef {object} Overview /overview
 * @property {string} midnight of the reader, from which `today` counts
 * @property {Partial<Service>[]} services their optional fields, which /json lacks
 * @property {string[]} fields the names of monitor.fields
 * @property {{status: string, label: string, topic: string, stage: string, today: number}[]} statuses with a topic only in a
 *   trace; those that run side by side have the same stage
 * @property {Step[]} steps
 * @property {{from: string, period_ms: number, orders: number[], refused: number[]}} arrivals
 * @property {{ongoing: string[], blind: ?string}} incidents
 * @property {{open: number, latest: {id: ?string, status: string, record: string, time: string, why: string}[]}} unconfirmed
 * @property {Problem[]} concerns all that speaks against "All is well", the worst first
 * @property {{text: string, list: ?string}[]} notes those that are no concern, without commands
 * @property {Cause[]} causes
 * @property {number} cause_count
 */

/**
 * @typedef {{from: string, to: string, count: number, usual_ms: ?number, is_history_short?: boolean}} Step
 * @typedef {{cause: string, title?: string, key: string, orders: number, value: Amount[], until: ?string, example: string,
 *   common: Common[], postponed: number, next_attempt: ?string, list?: string, retry_now?: string, give_up?: string,
 *   may_be_booked: number, example_text?: string, tried?: string, response: ?string}} RetryingCause
 * @typedef {{record: string, summary: string, since: ?string, until: ?string, next_attempt?: string, waits_for?: ?string,
 *   detail?: string, title?: string, status?: string, may_be_booked?: boolean}} Retry
 */

/**
 * @typedef {object} Cause
 * @property {string} cause for people
 * @property {string} [title] the same with a value that all its open refusals have
 * @property {string} [example_text] one real error, if the title or the cause has a #
 * @property {boolean} varies a # in the title, or else in the cause, replaces a value
 * @property {string} key
 * @property {string} filter the argument of a list that selects by the key
 * @property {?string} response such as "answered 422", which the filter `response` takes
 * @property {boolean} is_shape the key stands for several similar causes
 * @property {?string} service
 * @property {number} open
 * @property {number} today also those that are closed
 * @property {string} latest
 * @property {Amount[]} [value] only while refusals are open
 * @property {Common[]} [common]
 */

/**
 * @typedef {{report: Report, overview: Overview, acting: Acting}} Shop what all views share
 * @typedef {{is_on: boolean, redrive?: ?Redrive, paused_until?: ?string, replies?: Reply[]}} Acting /acting
 * @typedef {{count: number, value: Amount[], rows: Row[], common: Common[], redrive?: ?string, redrive_warning?: ?string,
 *   earlier?: string, dismiss?: ?string, filters: string[], ignored?: string}} List /list
 * @typedef {{causes: Cause[], cause_count: number}} Causes /causes
 */

/**
 * @typedef {{cause: ?string, key: ?string, service: ?string, first: string, last: ?string, events: number, healed: number,
 *   retrying: number, processed: number, dismissed: number, open: number, list: ?string, redrive: ?string,
 *   dismiss: ?string, example_text?: string}} Failures a line of /failures
 */

/**
 * @typedef {{from: string, period_seconds: number, orders: number[], failed: number[], refused: number[]}} Chart /chart
 */

/**
 * @typedef {object} Incident a line of /incidents
 * @property {string} id
 * @property {'silence'|'failures'|'refusals'} kind
 * @property {'ongoing'|'over'|'no_longer_reported'} state
 * @property {?string} service
 * @property {string} began
 * @property {?string} ended
 * @property {string} text
 * @property {?string} list
 * @property {number} orders
 * @property {number} recovered
 * @property {Amount[]} value
 * @property {Common[]} common
 * @property {?(Amount & {orders: number})} estimated_loss
 */

/**
 * @typedef {object} Row
 * @property {Field[]} [fields]
 * @property {?string} id
 * @property {string} status
 * @property {?string} customer
 * @property {?number} total
 * @property {?string} currency
 * @property {string} since
 * @property {?number} limit_ms
 * @property {?number} limit_working_days
 * @property {boolean} lacks_beginning
 * @property {boolean} is_open
 * @property {boolean} is_overdue
 * @property {?Refusal} refusal
 * @property {Retry} [retry]
 * @property {{service: string, record: string}} [stuck]
 * @property {Action} [noted] the latest note on the order
 */

/**
 * @typedef {{record: string, refused_by: ?string, summary: string, error: string, detail?: ?string, message?: ?string,
 *   redrive: ?string, edit: ?string, dismiss: string, earlier?: string, edit_overtakes?: boolean,
 *   may_be_booked?: boolean, perhaps_corrected_by?: string, is_withheld_ending?: boolean}} OpenRefusal
 */

/**
 * @typedef {object} Refusal
 * @property {string} summary
 * @property {string} summary_key
 * @property {?string} response as in a Cause
 * @property {boolean} [may_be_booked]
 * @property {'refused'|'sent again'|'processed'|'corrected'|'dismissed'} state
 * @property {boolean} is_open
 * @property {boolean} is_outdated
 * @property {boolean} is_refused_again
 * @property {string} key of its latest failure
 * @property {string} record
 * @property {string} status
 * @property {?string} part
 * @property {string} refused when
 * @property {?string} processed when
 * @property {?string} service
 * @property {?string} refused_by
 * @property {string} cause
 * @property {string} error
 * @property {?string} [dismissed_by]
 * @property {?string} [note]
 */

/**
 * @typedef {object} Stay where an order is
 * @property {?string} status
 * @property {?string} since
 * @property {?number} waits_ms
 * @property {?number} usual_ms
 * @property {boolean} is_history_short
 * @property {?number} limit_ms
 * @property {?string} limit_text
 * @property {boolean} lacks_beginning
 * @property {boolean} is_final
 * @property {?Ending} ending
 * @property {boolean} is_overdue
 * @property {boolean} is_unconfirmed
 * @property {string} [unconfirmed_status] in the first such event
 * @property {?Action} closed
 * @property {string} [given_up_at] the time of the newest give-up that holds
 * @property {?Refusal} refusal the latest open one
 * @property {Retry} [retry] of its first failing record
 * @property {string} [headline] this and the rest only in a trace
 * @property {?string} [holdup]
 * @property {string} [holdup_status] in the event that is held up
 * @property {(Visit & {copy: {time: string}})[]} [dead_letters] those whose original is not known
 */

/**
 * @typedef {{name: string, value: string, is_json?: boolean}} Field
 * @typedef {{name: string, from: string, to: string, is_json: boolean}} Change
 * @typedef {{field: ?string, value: string, text: string}} Common without a field, it is a partition
 * @typedef {{total: ?number, currency: string, fields?: Field[]}} Details
 * @typedef {{name: ?string, state: string, text: string, error: ?string, is_stuck: boolean, refusal: ?Refusal}} Visit
 * @typedef {{id: string, topic: string, label: string, is_final: boolean, since: string}} Part
 */

/**
 * @typedef {object} OrderEvent
 * @property {string} time
 * @property {string} read
 * @property {string} label of its status
 * @property {string} [part]
 * @property {?number} [total]
 * @property {?string} [currency]
 * @property {boolean} is_superseded
 * @property {boolean} is_repeat
 * @property {boolean} [is_duplicate]
 * @property {?Refusal} refusal null in a trace, where each service has its own
 * @property {Retry} [retry]
 * @property {string} [pending_for]
 * @property {?string} outcome null in a trace
 * @property {?string} error
 * @property {number} attempts
 * @property {string} topic
 * @property {number} partition
 * @property {number} offset
 * @property {string} [group] of a tracker that watches
 * @property {boolean} [taken]
 * @property {boolean} [skipped]
 * @property {string} [assumed]
 * @property {boolean} [despite_give_up]
 * @property {string} [message]
 * @property {?string} [why]
 * @property {Change[]} [changes]
 * @property {Visit[]} [services]
 */

/**
 * @typedef {object} History
 * @property {string} id
 * @property {?string} number
 * @property {string} customer
 * @property {OrderEvent[]} events
 * @property {Action[]} actions the oldest first
 * @property {Part[]} parts
 * @property {Refusal[]} refusals
 * @property {{status: string, usual_ms: ?number}[]} lacks the steps that it waits for
 */

/**
 * The three answers of /order.
 * @typedef {Stay & Details & History & {open_refusals: OpenRefusal[], same_id?: Story[], same_customer?: Customer}} Story
 * @typedef {{id: string, field?: string, is_whole: boolean, matches: Match[], has_more_matches: boolean,
 *   events: (OrderEvent & Details & {id: string, now: Stay, noted?: Action})[]}} Customer
 * @typedef {{id: string, text: string, is_whole: boolean, similar: SimilarId[], matches: Match[],
 *   has_more_matches: boolean, given_up_at?: string}} Similar
 * @typedef {Omit<SimilarId, 'is_customer'> & Partial<Details> & {matched: Field[]}} Match
 * @typedef {{id: string, is_customer: boolean, status?: string, since?: string, is_overdue?: boolean,
 *   refusal?: ?Refusal, retry?: Retry, noted?: Action}} SimilarId
 */

/**
 * @typedef {object} Action what a person has done
 * @property {'sent again'|'replaced'|'dismissed'|'reopened'|'closed'|'unclosed'|'noted'} action
 * @property {string} time
 * @property {?string} by
 * @property {boolean} is_name_typed
 * @property {?string} note
 * @property {?string} status of the refused event
 * @property {?string} service
 * @property {?string} sent_to
 * @property {boolean} is_edited
 * @property {boolean} is_from_journal
 */

/**
 * @typedef {object} Wish the body of /acting/preview
 * @property {'send'|'dismiss'|'reopen'|'close'|'unclose'|'note'|'stop'|'give_up'|'retry_now'|'pause'|'resume'} action
 * @property {string} [started] of the redrive to stop, which needs no preview
 * @property {string[]|'all'} [refusals]
 * @property {string[]} [except]
 * @property {boolean} [with_outdated]
 * @property {boolean} [with_earlier]
 * @property {string[]} [without] the doubts whose records are left out
 * @property {string} [order]
 * @property {string} [retrying] the key of a cause of retrying orders
 * @property {?string} [response] of that cause
 * @property {boolean} [give_up] a closing also gives up the unfinished events
 * @property {boolean} [ensure] and takes an unknown or closed order, too
 * @property {string} [new_since] an earlier give-up does not count
 * @property {boolean} [check] the refund only repeats the last one
 * @property {string[]} [groups] that give the order up although they do not know it
 * @property {number} [duration_ms] of a pause
 */

/**
 * @typedef {object} Preview its answer
 * @property {string} token
 * @property {?string} name of the operator, if a proxy has given it
 * @property {number} [refusals]
 * @property {number} [of_closed_orders] refusals that only reopening their order reopens
 * @property {number} [events] to give up or retry; of a closing, the unfinished ones
 * @property {boolean} [reaches_kafka] a closing can also give up the events that still wait there
 * @property {string[]} [other_groups] that do not know the order, and would give nothing up
 * @property {number} [gone]
 * @property {number} [outdated]
 * @property {number} [earlier] refusals of the same orders that were not selected
 * @property {Record<string, number>} [doubts] how many records have each
 * @property {?string} [unmatched] lines about ids that match nothing
 * @property {string[]} [examples] the first orders
 * @property {number} [more_examples] how many orders follow them
 * @property {number} [records]
 * @property {string} [text]
 */

/**
 * @typedef {{refusals: number, gone?: number, too_late?: {text: string}, reply?: Reply, refund?: Refund}} Confirmed /acting/confirm
 * @typedef {{token: string, state: 'running'|'done'|'failed', summary: string, warnings: string, advice: string,
 *   refund?: Refund}} Reply what the tracker has done about an action
 */

/**
 * @typedef {object} Refund
 * @property {string} id
 * @property {string} given_up_at
 * @property {boolean} is_repeat
 * @property {string} headline
 * @property {{status: ?string, part: ?string, group: ?string, record: string, fate: string, reason: ?string, time: string}[]} events
 * @property {string} remark
 * @property {string} warnings
 */

/**
 * @typedef {object} Redrive
 * @property {'running'|'done'|'failed'|'interrupted'} state
 * @property {boolean} is_stopped
 * @property {string} started
 * @property {string} by
 * @property {number} [rate]
 * @property {number} records
 * @property {number} sent
 * @property {number} processed
 * @property {number} refused_again
 * @property {number} waiting
 * @property {string} output
 * @property {string} [output_so_far]
 * @property {string} [warning]
 */

export {};
