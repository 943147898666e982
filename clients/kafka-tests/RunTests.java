// SPDX-License-Identifier: Apache-2.0

import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectMethod;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectUniqueId;

import java.io.IOException;
import java.io.PrintStream;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.junit.platform.commons.support.HierarchyTraversalMode;
import org.junit.platform.commons.support.ReflectionSupport;
import org.junit.platform.engine.DiscoverySelector;
import org.junit.platform.engine.FilterResult;
import org.junit.platform.engine.TestDescriptor;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.support.descriptor.MethodSource;
import org.junit.platform.launcher.PostDiscoveryFilter;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;

/// Runs a test class, or `CLASS#METHOD`. A test that missed a time limit runs once more, as many of
/// Kafka's do on a busy machine, unless it waited for data. Prints each test that failed.
///
///     RunTests REASONS LEFT-OUT TEST
///
/// REASONS has a line for each known failure: `PATTERN ## reason`, over `CLASS.TEST: MESSAGE`. Exits 1
/// when there are others. LEFT-OUT has such lines for tests that are not run.
final class RunTests implements TestExecutionListener {
    private static final int SHOWN = 300;
    private static final int MINUTES_MAX = 4;

    private static final Pattern LATE =
            Pattern.compile("(?i)TimeoutException|InterruptedException|timed out|not met within");

    /// Lost data looks like a time-out to a test that waits for it.
    private static final Pattern ABOUT_DATA =
            Pattern.compile("(?i)\\b(records?|messages?|offsets?|consum(e|ed|ing))\\b");

    /// What the tests print goes to the log: it would run into the lines of results.
    private static final PrintStream RESULTS = System.out;

    private final Map<Pattern, String> reasons;
    private final Map<Pattern, String> leftOut;
    private final Map<String, String> failures = new LinkedHashMap<>();
    private final Map<String, Future<?>> limits = new ConcurrentHashMap<>();
    private final ScheduledExecutorService timer =
            Executors.newSingleThreadScheduledExecutor(
                    task -> Thread.ofPlatform().daemon().unstarted(task));
    private int passed;
    private int known;

    private RunTests(Path reasons, Path leftOut) throws IOException {
        this.reasons = read(reasons);
        this.leftOut = read(leftOut);
    }

    private static Map<Pattern, String> read(Path file) throws IOException {
        Map<Pattern, String> reasons = new LinkedHashMap<>();
        for (String line : Files.readAllLines(file)) {
            if (line.contains(" ## ")) {
                String[] parts = line.split(" ## ", 2);
                reasons.put(Pattern.compile(parts[0]), parts[1]);
            }
        }
        return reasons;
    }

    private static Optional<Map.Entry<Pattern, String>> reasonFor(
            String line, Map<Pattern, String> reasons) {
        return reasons.entrySet().stream()
                .filter(each -> each.getKey().matcher(line).find())
                .findFirst();
    }

    private FilterResult filter(TestDescriptor test) {
        if (!(test.getSource().orElse(null) instanceof MethodSource method)) {
            return FilterResult.includedIf(true);
        }
        String name = method.getJavaClass().getSimpleName() + "." + method.getMethodName();
        Optional<String> reason = reasonFor(name, leftOut).map(Map.Entry::getValue);
        reason.ifPresent(why -> RESULTS.println("not run " + name + ": " + why));
        return FilterResult.includedIf(reason.isEmpty());
    }

    public static void main(String[] arguments) throws Exception {
        System.setOut(System.err);
        RunTests tests = new RunTests(Path.of(arguments[0]), Path.of(arguments[1]));
        tests.run(select(arguments[2]));
        List<String> again =
                tests.failures.keySet().stream()
                        .filter(id -> wasOnlyLate(tests.failures.get(id)))
                        .toList();
        if (!again.isEmpty()) {
            RESULTS.println("again: " + again.size());
            again.forEach(tests.failures::remove);
            tests.run(again.stream().map(id -> selectUniqueId(id)).toList());
        }
        System.exit(tests.report(arguments[2]) ? 0 : 1);
    }

    private static boolean wasOnlyLate(String failure) {
        return LATE.matcher(failure).find() && !ABOUT_DATA.matcher(failure).find();
    }

    /// A class, or its methods of one name, whatever arguments they take.
    private static List<? extends DiscoverySelector> select(String name) {
        String[] parts = name.split("#", 2);
        if (parts.length == 1) {
            return List.of(selectClass(name));
        }
        Class<?> type = selectClass(parts[0]).getJavaClass();
        List<Method> methods =
                ReflectionSupport.findMethods(
                        type,
                        method -> method.getName().equals(parts[1]),
                        HierarchyTraversalMode.TOP_DOWN);
        if (methods.isEmpty()) {
            throw new IllegalArgumentException("no such test: " + name);
        }
        return methods.stream().map(method -> selectMethod(type, method)).toList();
    }

    private void run(List<? extends DiscoverySelector> tests) {
        LauncherFactory.create()
                .execute(
                        LauncherDiscoveryRequestBuilder.request()
                                .selectors(tests)
                                .filters((PostDiscoveryFilter) this::filter)
                                .configurationParameter(
                                        "junit.jupiter.extensions.autodetection.enabled", "true")
                                .configurationParameter(
                                        "junit.jupiter.execution.timeout.mode", "disabled")
                                .build(),
                        this);
    }

    @Override
    public void executionStarted(TestIdentifier test) {
        if (test.isTest()) {
            Thread runner = Thread.currentThread();
            limits.put(
                    test.getUniqueId(),
                    // Again and again: what a test closes may wait for ever too.
                    timer.scheduleWithFixedDelay(
                            runner::interrupt, MINUTES_MAX, 1, TimeUnit.MINUTES));
        }
    }

    @Override
    public void executionFinished(TestIdentifier test, TestExecutionResult result) {
        Optional.ofNullable(limits.remove(test.getUniqueId()))
                .ifPresent(each -> each.cancel(false));
        boolean isFailed = result.getStatus() == TestExecutionResult.Status.FAILED;
        if (!test.isTest() && !isFailed
                || result.getStatus() == TestExecutionResult.Status.ABORTED) {
            return;
        }
        String[] name = name(test);
        if (!isFailed) {
            passed++;
            return;
        }
        Throwable error = result.getThrowable().orElseThrow();
        String line = name[0] + "." + name[1] + ": " + message(error);
        Optional<Map.Entry<Pattern, String>> reason = reasonFor(line, reasons);
        if (reason.isPresent()) {
            known++;
            RESULTS.println("known   " + name[0] + "." + name[1] + ": " + reason.get().getValue());
            System.err.println("\nexcused by " + reason.get().getKey() + "\n" + line);
        } else {
            failures.put(test.getUniqueId(), line);
            System.err.println("FAILED  " + line);
            error.printStackTrace();
        }
    }

    /// Its class and its method with what tells it from others of that method.
    private static String[] name(TestIdentifier test) {
        Optional<MethodSource> source =
                test.getSource()
                        .filter(MethodSource.class::isInstance)
                        .map(MethodSource.class::cast);
        String type = source.map(MethodSource::getClassName).orElse(test.getDisplayName());
        String method = source.map(MethodSource::getMethodName).orElse("");
        return new String[] {
            type.substring(type.lastIndexOf('.') + 1),
            (method + " " + test.getDisplayName().replace(method, "").strip()).strip()
        };
    }

    /// With its causes, on one line.
    private static String message(Throwable error) {
        StringBuilder text = new StringBuilder();
        for (Throwable each = error;
                each != null && text.length() < SHOWN;
                each = each.getCause()) {
            text.append(text.isEmpty() ? "" : " <- ").append(each);
        }
        String line = text.toString().replaceAll("\\s+", " ");
        return line.substring(0, Math.min(SHOWN, line.length()));
    }

    private boolean report(String test) {
        failures.values().forEach(line -> RESULTS.println("FAILED  " + line));
        RESULTS.printf(
                "%s passed=%d known=%d failed=%d%n", test, passed, known, failures.size());
        return failures.isEmpty();
    }
}
