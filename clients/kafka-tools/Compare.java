// SPDX-License-Identifier: Apache-2.0

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.lang.reflect.InvocationTargetException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.kafka.common.utils.Exit;

/// Runs each command of Kafka's tools against two brokers, in this process, and compares what it
/// prints: without numbers of the run itself (ids, times, addresses), whatever the order of lines.
///
///     Compare COMMANDS VARVE KAFKA
///
/// A command is `TOOL ARGUMENT...` as in Kafka's bin folder. `'...'` keeps blanks together, `@TEXT`
/// is a file with this text, `<TEXT` is what the tool reads (`\n` ends a line). Behind ` ## ` stands
/// why the outputs differ. Only a reason that begins with `refused:` excuses another exit code.
final class Compare {
    private static final String TOOLS = "org.apache.kafka.tools.";
    private static final long LIMIT_MS = 60_000;
    private static final int LINES_SHOWN = 20;

    private static final Map<String, String> CLASSES = new TreeMap<>();

    static {
        CLASSES.put("kafka-acls", TOOLS + "AclCommand");
        CLASSES.put("kafka-broker-api-versions", TOOLS + "BrokerApiVersionsCommand");
        CLASSES.put("kafka-client-metrics", TOOLS + "ClientMetricsCommand");
        CLASSES.put("kafka-cluster", TOOLS + "ClusterTool");
        CLASSES.put("kafka-configs", "kafka.admin.ConfigCommand");
        CLASSES.put("kafka-console-consumer", TOOLS + "consumer.ConsoleConsumer");
        CLASSES.put("kafka-console-producer", TOOLS + "ConsoleProducer");
        CLASSES.put("kafka-console-share-consumer", TOOLS + "consumer.ConsoleShareConsumer");
        CLASSES.put("kafka-consumer-groups", TOOLS + "consumer.group.ConsumerGroupCommand");
        CLASSES.put("kafka-consumer-perf-test", TOOLS + "ConsumerPerformance");
        CLASSES.put("kafka-delegation-tokens", TOOLS + "DelegationTokenCommand");
        CLASSES.put("kafka-delete-records", TOOLS + "DeleteRecordsCommand");
        CLASSES.put("kafka-features", TOOLS + "FeatureCommand");
        CLASSES.put("kafka-get-offsets", TOOLS + "GetOffsetShell");
        CLASSES.put("kafka-groups", TOOLS + "GroupsCommand");
        CLASSES.put("kafka-leader-election", TOOLS + "LeaderElectionCommand");
        CLASSES.put("kafka-log-dirs", TOOLS + "LogDirsCommand");
        CLASSES.put("kafka-metadata-quorum", TOOLS + "MetadataQuorumCommand");
        CLASSES.put("kafka-producer-perf-test", TOOLS + "ProducerPerformance");
        CLASSES.put("kafka-reassign-partitions", TOOLS + "reassign.ReassignPartitionsCommand");
        CLASSES.put("kafka-share-groups", TOOLS + "consumer.group.ShareGroupCommand");
        CLASSES.put("kafka-streams-groups", TOOLS + "streams.StreamsGroupCommand");
        CLASSES.put("kafka-topics", TOOLS + "TopicCommand");
        CLASSES.put("kafka-transactions", TOOLS + "TransactionsCommand");
    }

    /// What only tells one run from another, and what stands in its place.
    private static final Map<Pattern, String> OF_THE_RUN = new java.util.LinkedHashMap<>();

    static {
        OF_THE_RUN.put(Pattern.compile("(127\\.0\\.0\\.1|localhost)(:([0-9]+|PORT))?"), "HOST");
        OF_THE_RUN.put(Pattern.compile("[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}"), "UUID");
        OF_THE_RUN.put(
                Pattern.compile("(?<![\\w-])(?=[\\w-]*[A-Z])(?=[\\w-]*[a-z])[\\w-]{22}(?![\\w-])"),
                "ID");
        OF_THE_RUN.put(Pattern.compile("\\b1[0-9]{12}\\b"), "TIME");
        OF_THE_RUN.put(
                Pattern.compile("\\[?20[0-9]{2}-[0-9]{2}-[0-9]{2}[ T][0-9:.,]+Z?\\]?"), "TIME");
        OF_THE_RUN.put(Pattern.compile("\"(log_dirs\":\\[\"|logDir\":\")[^\"]*"), "\"DIRECTORY");
        OF_THE_RUN.put(Pattern.compile("\"(total|usable)Bytes\":[0-9]+"), "BYTES");
        OF_THE_RUN.put(Pattern.compile("[ \\t]+"), " ");
    }

    /// A tool that wants to end the process.
    private static final class Ended extends RuntimeException {
        final int code;

        Ended(int code) {
            this.code = code;
        }
    }

    private static final PrintStream OUT = System.out;

    /// What a tool does when its process ends.
    private static final Queue<Runnable> HOOKS = new ConcurrentLinkedQueue<>();

    private Compare() {}

    public static void main(String[] args) throws Exception {
        Exit.setExitProcedure((code, _) -> {
            throw new Ended(code);
        });
        Exit.setHaltProcedure((code, _) -> {
            throw new Ended(code);
        });
        Exit.setShutdownHookAdder((_, hook) -> HOOKS.add(hook));
        int same = 0;
        int known = 0;
        int wrong = 0;
        for (String line : Files.readAllLines(Path.of(args[0]))) {
            if (line.isBlank() || line.startsWith("#")) {
                continue;
            }
            String[] parts = line.split(" ## ", 2);
            List<String> kafka = run(parts[0].strip(), args[2]);
            List<String> varve = run(parts[0].strip(), args[1]);
            boolean equal = kafka.equals(varve);
            boolean endsAlike = kafka.getLast().equals(varve.getLast());
            boolean excused = parts.length == 2 && (endsAlike || parts[1].startsWith("refused:"));
            if (equal ? parts.length == 1 : excused) {
                same += equal ? 1 : 0;
                known += equal ? 0 : 1;
                if (!equal) {
                    OUT.println("known   " + parts[0].strip() + "\n          " + parts[1]);
                }
                continue;
            }
            wrong++;
            OUT.println((equal ? "SAME NOW " : "DIFFERS ") + parts[0].strip());
            if (!equal) {
                print("kafka", kafka, varve);
                print("varve", varve, kafka);
            }
        }
        OUT.printf(
                "%d commands: %d print the same, %d differ for a known reason, %d without%n",
                same + known + wrong, same, known, wrong);
        OUT.flush();
        Runtime.getRuntime().halt(wrong == 0 ? 0 : 1);
    }

    private static void print(String who, List<String> lines, List<String> others) {
        List<String> own = new ArrayList<>(lines);
        others.forEach(own::remove);
        own.stream().limit(LINES_SHOWN).forEach(line -> OUT.println("  " + who + "  " + line));
    }

    /// The lines that a command prints, sorted, and its exit code.
    private static List<String> run(String command, String bootstrap) throws Exception {
        List<String> words = words(command);
        String tool = words.removeFirst();
        List<String> arguments = new ArrayList<>();
        String input = "";
        for (String word : words) {
            if (word.startsWith("<")) {
                input = word.substring(1).replace("\\n", "\n");
            } else if (word.startsWith("@")) {
                Path file = Files.createTempFile("compare", ".json");
                file.toFile().deleteOnExit();
                arguments.add(
                        Files.writeString(file, word.substring(1).replace("\\n", "\n")).toString());
            } else {
                arguments.add(word);
            }
        }
        // A subcommand of this tool alone comes before the address.
        int place = tool.equals("kafka-cluster") ? 1 : 0;
        arguments.addAll(place, List.of("--bootstrap-server", bootstrap));
        ByteArrayOutputStream printed = new ByteArrayOutputStream();
        PrintStream capture = new PrintStream(printed, true, UTF_8);
        PrintStream errors = System.err;
        System.setOut(capture);
        System.setErr(capture);
        System.setIn(new ByteArrayInputStream(input.getBytes(UTF_8)));
        int[] code = {-1};
        Thread running =
                new Thread(
                        () -> {
                            code[0] = call(CLASSES.get(tool), arguments, capture);
                            for (Runnable hook = HOOKS.poll(); hook != null; hook = HOOKS.poll()) {
                                hook.run();
                            }
                        },
                        "tool");
        running.setDaemon(true);
        running.start();
        running.join(LIMIT_MS);
        System.setOut(OUT);
        System.setErr(errors);
        List<String> lines = new ArrayList<>();
        for (String line : printed.toString(UTF_8).lines().toList()) {
            // Where in the tool an exception was thrown says nothing of the broker.
            if (!line.isBlank() && !line.startsWith("\tat ") && !line.startsWith("\t... ")) {
                lines.add(neutral(line, arguments, bootstrap));
            }
        }
        lines.sort(null);
        lines.add(running.isAlive() ? "did not end" : "exit code " + code[0]);
        return lines;
    }

    private static int call(String type, List<String> arguments, PrintStream out) {
        try {
            Class.forName(type)
                    .getMethod("main", String[].class)
                    .invoke(null, (Object) arguments.toArray(new String[0]));
            return 0;
        } catch (InvocationTargetException failure) {
            Throwable cause = failure.getCause();
            if (cause instanceof Ended ended) {
                return ended.code;
            }
            out.println(cause);
            return 1;
        } catch (ReflectiveOperationException e) {
            out.println(e);
            return 1;
        }
    }

    private static String neutral(String line, List<String> arguments, String bootstrap) {
        String port = bootstrap.substring(bootstrap.lastIndexOf(':') + 1);
        String text = line.replaceAll("\\b" + port + "\\b", "PORT");
        for (String argument : arguments) {
            if (argument.contains("/compare")) {
                text = text.replace(argument, "FILE");
            }
        }
        for (Map.Entry<Pattern, String> each : OF_THE_RUN.entrySet()) {
            text =
                    each.getKey()
                            .matcher(text)
                            .replaceAll(Matcher.quoteReplacement(each.getValue()));
        }
        return text.strip();
    }

    private static List<String> words(String command) {
        List<String> words = new ArrayList<>();
        Matcher matcher = Pattern.compile("([@<]?)'([^']*)'|\\S+").matcher(command);
        while (matcher.find()) {
            words.add(
                    matcher.group(2) == null
                            ? matcher.group()
                            : matcher.group(1) + matcher.group(2));
        }
        return words;
    }
}
