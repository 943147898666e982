// SPDX-License-Identifier: Apache-2.0

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.SyncGroupRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.MessageUtil;
import org.apache.kafka.common.protocol.types.Struct;

/// Sends a request to both brokers and compares what they answer. Owner: one thread.
final class Both {
    private static final int ANSWER_MS = 1_000;
    static final int OTHER_ANSWER_MS = 30_000;
    private static final int ATTEMPTS = 12;

    /// Whoever is told this comes again, and nothing has happened.
    private static final Set<Short> COME_AGAIN =
            Set.of(
                    Errors.LEADER_NOT_AVAILABLE.code(),
                    Errors.NOT_LEADER_OR_FOLLOWER.code(),
                    Errors.COORDINATOR_LOAD_IN_PROGRESS.code(),
                    Errors.COORDINATOR_NOT_AVAILABLE.code(),
                    Errors.NOT_COORDINATOR.code(),
                    Errors.CONCURRENT_TRANSACTIONS.code());

    /// Answers of the two, and in what they differ.
    record Outcome(Object kafka, Object varve, List<String> differences) {}

    private final Wire kafka;
    private final Wire varve;
    private final Answers answers;
    private final Facts facts;
    private final List<Known> known;

    Both(Wire kafka, Wire varve, Answers answers, Facts facts, List<Known> known) {
        this.kafka = kafka;
        this.varve = varve;
        this.answers = answers;
        this.facts = facts;
        this.known = known;
    }

    /// A line for each difference that is not known.
    private List<String> compare(Facts.Asked asked, short version, Object kafkas, Object varves) {
        List<String> unknown = new ArrayList<>();
        for (Answers.Difference difference : answers.compare(kafkas, varves)) {
            String line = asked.key() + " v" + version + " " + difference.line();
            Set<Fact> around = facts.of(asked, difference, kafka.isCut());
            if (known.stream().noneMatch(each -> each.excuses(line, around))) {
                unknown.add(line);
            }
        }
        return unknown;
    }

    /// Asks again while one of them says that it needs a moment, or while a reader could see later
    /// what is there already.
    Outcome ask(ApiKeys key, short version, Struct toKafka, Struct toVarve, int cut)
            throws IOException, InterruptedException {
        Facts.Asked asked = new Facts.Asked(key, toKafka, System.currentTimeMillis());
        kafka.send(key, version, toKafka, cut);
        varve.send(key, version, toVarve, cut);
        Outcome first =
                key == ApiKeys.JOIN_GROUP
                        ? joined(version, toKafka, toVarve)
                        : answered(key, version);
        Object kafkas = first.kafka();
        Object varves = first.varve();
        List<String> differences = compare(asked, version, kafkas, varves);
        boolean isRead = isRead(key, toKafka);
        for (int attempt = 0; attempt < ATTEMPTS && !differences.isEmpty(); attempt++) {
            boolean again = comeAgain(kafkas);
            boolean varveAgain = comeAgain(varves);
            if (!isRead && !again && !varveAgain) {
                break;
            }
            Thread.sleep(5L << Math.min(attempt, 6));
            if (isRead || again) {
                kafkas = askAgain(kafka, key, version, toKafka, cut, kafkas);
            }
            if (isRead || varveAgain) {
                varves = askAgain(varve, key, version, toVarve, cut, varves);
            }
            differences = compare(asked, version, kafkas, varves);
        }
        return new Outcome(kafkas, varves, differences);
    }

    private Outcome answered(ApiKeys key, short version) throws IOException {
        boolean oneAnswers = kafka.answersWithin(ANSWER_MS) || varve.answersWithin(1);
        Object kafkas = kafka.receive(key, version, oneAnswers ? OTHER_ANSWER_MS : 1);
        Object varves = varve.receive(key, version, oneAnswers ? OTHER_ANSWER_MS : 1);
        return new Outcome(kafkas, varves, List.of());
    }

    /// A member that has joined stays only if it soon fetches its assignment. So neither waits for
    /// the other broker.
    private Outcome joined(short version, Struct toKafka, Struct toVarve) throws IOException {
        CompletableFuture<Optional<Object>> other =
                CompletableFuture.supplyAsync(() -> join(varve, version, toVarve));
        Optional<Object> kafkas = join(kafka, version, toKafka);
        Optional<Object> varves = other.join();
        if (kafkas.isPresent() && varves.isPresent()) {
            return new Outcome(kafkas.get(), varves.get(), List.of());
        }
        int limitMs = kafkas.isPresent() || varves.isPresent() ? OTHER_ANSWER_MS : 1;
        return new Outcome(
                kafkas.isPresent()
                        ? kafkas.get()
                        : kafka.receive(ApiKeys.JOIN_GROUP, version, limitMs),
                varves.isPresent()
                        ? varves.get()
                        : varve.receive(ApiKeys.JOIN_GROUP, version, limitMs),
                List.of());
    }

    /// Empty while there is no answer.
    private static Optional<Object> join(Wire broker, short version, Struct request) {
        try {
            if (!broker.answersWithin(ANSWER_MS)) {
                return Optional.empty();
            }
            Object joined = broker.receive(ApiKeys.JOIN_GROUP, version, ANSWER_MS);
            if (joined instanceof Map<?, ?> answer
                    && Short.valueOf((short) 0).equals(answer.get("error_code"))) {
                SyncGroupRequestData sync =
                        new SyncGroupRequestData()
                                .setGroupId(request.getString("group_id"))
                                .setGenerationId((int) answer.get("generation_id"))
                                .setMemberId((String) answer.get("member_id"))
                                .setProtocolType("consumer")
                                .setProtocolName("range");
                short newest = ApiKeys.SYNC_GROUP.latestVersion();
                broker.send(ApiKeys.SYNC_GROUP, newest, struct(ApiKeys.SYNC_GROUP, sync), 0);
                Object _ = broker.receive(ApiKeys.SYNC_GROUP, newest, OTHER_ANSWER_MS);
            }
            return Optional.of(joined);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static Object askAgain(
            Wire broker, ApiKeys key, short version, Struct request, int cut, Object answer)
            throws IOException {
        boolean isPartly = key == ApiKeys.PRODUCE && answer instanceof Map<?, ?>;
        broker.send(
                key,
                version,
                isPartly ? Produced.rest(request, (Map<?, ?>) answer, COME_AGAIN) : request,
                cut);
        Object more = broker.receive(key, version, OTHER_ANSWER_MS);
        return isPartly && more instanceof Map<?, ?> rest
                ? Produced.together((Map<?, ?>) answer, rest)
                : more;
    }

    private static boolean isRead(ApiKeys key, Struct request) {
        return switch (key) {
            case FETCH ->
                    !request.hasField("session_epoch") || request.getInt("session_epoch") == -1;
            case LIST_OFFSETS, METADATA, OFFSET_FETCH, OFFSET_FOR_LEADER_EPOCH, FIND_COORDINATOR ->
                    true;
            default ->
                    key.name().startsWith("DESCRIBE")
                            || key.name().startsWith("LIST")
                            || key.name().endsWith("DESCRIBE");
        };
    }

    static boolean comeAgain(Object answer) {
        return switch (answer) {
            case Map<?, ?> fields ->
                    fields.entrySet().stream()
                            .anyMatch(each ->
                                    each.getKey().toString().endsWith("error_code")
                                                    && COME_AGAIN.contains(each.getValue())
                                            || comeAgain(each.getValue()));
            case List<?> items -> items.stream().anyMatch(Both::comeAgain);
            default -> false;
        };
    }

    static Struct struct(ApiKeys key, ApiMessage message) {
        short version = key.latestVersion();
        return key.messageType.requestSchemas()[version].read(
                MessageUtil.toByteBufferAccessor(message, version).buffer());
    }
}
