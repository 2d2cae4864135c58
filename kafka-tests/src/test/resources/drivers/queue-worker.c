/* QueueWorker with librdkafka's share consumer. Takes the bootstrap servers and the queue's name.
 * SIGTERM or the end of its parent closes it. Any error ends it with status 1. */
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include <rdkafka.h>

static volatile sig_atomic_t ending;

static void end(int signal_number) {
    ending = signal_number;
}

static void fail(const char *call, const char *why) {
    fprintf(stderr, "%s failed: %s\n", call, why);
    exit(1);
}

static void check_code(const char *call, rd_kafka_resp_err_t code) {
    if (code) fail(call, rd_kafka_err2str(code));
}

static void check(const char *call, const rd_kafka_error_t *error) {
    if (error) fail(call, rd_kafka_error_string(error));
}

static void set(rd_kafka_conf_t *settings, const char *key, const char *value) {
    char why[512];
    if (rd_kafka_conf_set(settings, key, value, why, sizeof why) != RD_KAFKA_CONF_OK) fail(key, why);
}

static rd_kafka_share_t *join(const char *bootstrap, const char *name) {
    char why[512];
    rd_kafka_conf_t *settings = rd_kafka_conf_new();
    set(settings, "bootstrap.servers", bootstrap);
    set(settings, "group.id", name);
    set(settings, "share.acknowledgement.mode", "explicit");
    set(settings, "max.poll.records", "5");
    rd_kafka_share_t *member = rd_kafka_share_consumer_new(settings, why, sizeof why);
    if (!member) fail("new", why);
    rd_kafka_topic_partition_list_t *topics = rd_kafka_topic_partition_list_new(1);
    rd_kafka_topic_partition_list_add(topics, name, RD_KAFKA_PARTITION_UA);
    check_code("subscribe", rd_kafka_share_subscribe(member, topics));
    rd_kafka_topic_partition_list_destroy(topics);
    return member;
}

static rd_kafka_share_AcknowledgeType_t verdict(int number, int deliveries) {
    if (number % 10 == 3) return RD_KAFKA_SHARE_ACKNOWLEDGE_TYPE_REJECT;
    if (number % 100 == 7 || (number % 10 == 5 && deliveries == 1)) return RD_KAFKA_SHARE_ACKNOWLEDGE_TYPE_RELEASE;
    return RD_KAFKA_SHARE_ACKNOWLEDGE_TYPE_ACCEPT;
}

static void acknowledge(rd_kafka_share_t *member, const rd_kafka_message_t *record) {
    static const char *const names[] = {"GAP", "ACCEPT", "RELEASE", "REJECT"};
    char number[16];
    check_code("record", record->err);
    snprintf(number, sizeof number, "%.*s", (int) record->len, (const char *) record->payload);
    int deliveries = rd_kafka_message_delivery_count(record);
    rd_kafka_share_AcknowledgeType_t type = verdict(atoi(number), deliveries);
    printf("%s %s %d\n", names[type], number, deliveries);
    fflush(stdout);
    check_code("acknowledge", rd_kafka_share_acknowledge_type(member, record, type));
}

static void work(rd_kafka_share_t *member) {
    rd_kafka_messages_t *records = NULL;
    check("poll", rd_kafka_share_poll(member, 1000, &records));
    if (!records) return;
    for (size_t i = 0; i < rd_kafka_messages_count(records); i++) acknowledge(member, rd_kafka_messages_get(records, i));
    rd_kafka_messages_destroy(records);

    rd_kafka_topic_partition_list_t *results = NULL;
    check("commit", rd_kafka_share_commit_sync(member, 60000, &results));
    if (!results) return;
    for (int i = 0; i < results->cnt; i++) check_code("commit", results->elems[i].err);
    rd_kafka_topic_partition_list_destroy(results);
}

int main(int count, char **arguments) {
    if (count != 3) fail("start", "usage: queue-worker BOOTSTRAP QUEUE");
    pid_t parent = getppid();
    signal(SIGTERM, end);
    rd_kafka_share_t *member = join(arguments[1], arguments[2]);
    while (!ending && getppid() == parent) work(member);
    check("close", rd_kafka_share_consumer_close(member));
    check("destroy", rd_kafka_share_destroy(member));
    return 0;
}
