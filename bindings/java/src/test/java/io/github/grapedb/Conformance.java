package io.github.grapedb;

import static io.github.grapedb.Calls.call;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/** Runs the cases in tests/conformance, whose README.md describes them. Each case runs with a Database and
 *  with an AsyncDatabase. Arguments: the files. */
final class Conformance {
    /** The methods of a collection that run an operation with all its options. */
    private static final Map<String, String> METHODS = Map.ofEntries(Map.entry("upsert_points", "upsert"),
            Map.entry("update_vectors", "updateVectors"), Map.entry("delete_points", "delete"),
            Map.entry("delete_vectors", "deleteVectors"), Map.entry("set_payload", "setPayload"),
            Map.entry("overwrite_payload", "overwritePayload"), Map.entry("delete_payload", "deletePayload"),
            Map.entry("clear_payload", "clearPayload"), Map.entry("get_points", "getMany"),
            Map.entry("scroll_points", "scrollPage"), Map.entry("count_points", "count"),
            Map.entry("facet", "facet"), Map.entry("facet_numbers", "facetNumbers"),
            Map.entry("query_points", "search"),
            Map.entry("query_batch_points", "searchMany"), Map.entry("query_points_groups", "searchGroups"),
            Map.entry("find_pairs", "pairsPage"),
            Map.entry("search_matrix_pairs", "nearestPairs"), Map.entry("explain", "explain"),
            Map.entry("update_collection", "update"), Map.entry("create_field_index", "createIndex"),
            Map.entry("delete_field_index", "deleteIndex"), Map.entry("create_vector_name", "createVector"),
            Map.entry("delete_vector_name", "deleteVector"), Map.entry("get_changes", "changes"));
    /** Public methods that no case calls. */
    private static final Map<String, String> UNCALLED = new TreeMap<>(Map.ofEntries(
            Map.entry("AsyncDatabase.health", "is not a request; DatabaseTest calls it"),
            Map.entry("AsyncDatabase.releaseMemory", "is the same as Database.releaseMemory"),
            Map.entry("Batch.signedVectors", "is vectors() for another type; DatabaseTest calls it"),
            Map.entry("Collection.stream", "is scroll() as a stream; IdiomsTest calls it"),
            Map.entry("Database.releaseMemory", "changes no reply; DatabaseTest calls it"),
            Map.entry("Database.health", "is not a request; DatabaseTest calls it"),
            Map.entry("Database.registerEmbedder", "takes a function; DatabaseTest calls it"),
            Map.entry("Database.rest", "answers HTTP requests; DatabaseTest calls it"),
            Map.entry("Filter.where", "is only for cases with a filter as text; DatabaseTest calls it"),
            Map.entry("Embedder", "is implemented by programs; DatabaseTest does"),
            Map.entry("Progress", "is implemented by programs"),
            Map.entry("OpenOptions", "DatabaseTest calls the others"),
            Map.entry("Point", "DatabaseTest calls the others")));

    private final boolean isAsync;
    private final Path folder;
    private final List<Database> databases = new ArrayList<>();
    private final Map<String, Object> transactions = new HashMap<>();
    private final Map<String, Object> variables = new HashMap<>();

    private Conformance(boolean isAsync, Path folder) {
        this.isAsync = isAsync;
        this.folder = folder;
        open(Map.of());
    }

    // --- calls ---

    private Object database() {
        Database database = databases.get(databases.size() - 1);
        return isAsync ? call(database, "async") : database;
    }

    private void open(Map<String, Object> arguments) {
        Map<String, Object> options = new LinkedHashMap<>(arguments);
        Object path = options.remove("path");
        options.putIfAbsent("shared", false);
        String url = System.getenv("GRAPE_TEST_URL");
        if (url != null && arguments.isEmpty()) {
            databases.add((Database) call(Database.class, "open", url));
            return;
        }
        databases.add((Database) (path == null ? call(Database.class, "inMemory", Arguments.options(options))
                : call(Database.class, "open", folder.resolve((String) path).toString(), Arguments.options(options))));
    }

    private Object restore(Map<String, Object> arguments) {
        String source = folder.resolve((String) arguments.remove("path")).toString();
        Database target = databases.get(databases.size() - 1);
        Restored restored = (Restored) (arguments.isEmpty() ? call(target, "restore", source)
                : call(target, "restore", source, Arguments.options(arguments)));
        return Map.of("collections", restored.collections(), "points", restored.points());
    }

    private Object run(Map<String, Object> step) {
        String name = (String) step.get("call");
        Map<String, Object> arguments = new LinkedHashMap<>(Replies.map(step.getOrDefault("arguments", Map.of())));
        arguments.putAll(Replies.map(step.getOrDefault("options", Map.of())));
        Object transaction = transactions.get(step.get("transaction"));
        Object owner = transaction == null ? database() : transaction;
        Object collection = arguments.get("collection_name");
        if (METHODS.containsKey(name)) {
            arguments.remove("collection_name");
            Object target = call(owner, "collection", collection);
            if (!collection.equals(call(target, "name"))) {
                throw new AssertionError(collection);
            }
            Object result = call(target, METHODS.get(name), Arguments.options(arguments));
            if (target instanceof Collection && result instanceof Page page && !arguments.containsKey("order_by")) {
                checkScroll(target, arguments, page);
            }
            if (target instanceof Collection && result instanceof PairPage page) {
                checkPairs(target, arguments, page);
            }
            return result;
        }
        switch (name) {
            case "open":
                open(arguments);
                return null;
            case "close":
                call(databases.get(databases.size() - 1), "close");
                return null;
            case "backup":
                Progress progress = (done, total) -> {};
                return call(databases.get(databases.size() - 1), "backup",
                        folder.resolve((String) arguments.get("path")).toString(), arguments.get("collection"), progress);
            case "restore":
                return restore(arguments);
            case "begin_transaction":
                return transactions.put((String) step.get("transaction"),
                        call(database(), "transaction", Arguments.options(arguments)));
            case "get_point":
                return call(call(owner, "collection", collection), "get", arguments.get("id"));
            case "get_collection":
                return call(call(owner, "collection", collection), "info");
            case "optimize":
                return call(collection == null ? owner : call(owner, "collection", collection), "optimize");
            case "create_collection", "delete_collection", "rename_collection", "copy_collection":
                arguments.remove("collection_name");
                return call(owner, Arguments.camel(name), collection, Arguments.options(arguments));
            case "collection_exists":
                return call(owner, "collectionExists", collection);
            case "get_collections":
                return call(owner, "collections");
            case "get_collection_aliases":
                return call(owner, "aliases", Arguments.options(arguments));
            case "update_aliases", "batch_update":
                return call(owner, Arguments.camel(name), Arguments.options(arguments));
            case "request":
                return call(owner, "request", arguments);
            case "commit_transaction":
                return call(owner, "commit", Arguments.options(arguments));
            case "rollback_transaction":
                return call(owner, "rollback");
            case "set_savepoint", "rollback_to_savepoint":
                return call(owner, Arguments.camel(name), arguments.get("name"));
            case "database_info":
                return call(owner, "info");
            default:
                return call(owner, Arguments.camel(name));
        }
    }

    /** Checks that the iterator returns the same points as the first page. */
    private static void checkScroll(Object collection, Map<String, Object> arguments, Page page) {
        Map<String, Object> limited = new HashMap<>(arguments);
        limited.putIfAbsent("limit", 10L);
        List<Object> ids = new ArrayList<>();
        ((Iterable<?>) call(collection, "scroll", Arguments.options(limited)))
                .forEach(point -> ids.add(((Point) point).id()));
        if (!ids.equals(page.points().stream().map(Point::id).toList())) {
            throw new AssertionError("scroll() returned " + ids + " instead of " + page);
        }
    }

    /** Checks that the iterator returns the same pairs from pages of one point. */
    private static void checkPairs(Object collection, Map<String, Object> arguments, PairPage page) {
        arguments.put("page_size", 1L);
        List<Object> all = new ArrayList<>();
        ((Iterable<?>) call(collection, "pairs", Arguments.options(arguments))).forEach(all::add);
        if (!all.equals(page.pairs())) {
            throw new AssertionError("pairs() returned " + all + " instead of " + page);
        }
    }

    // --- outcomes ---

    /** Returns a description of the outcome if it is not the expected one. */
    private String outcome(Map<String, Object> original) {
        Map<String, Object> step = Replies.map(replace(original));
        Map<String, Object> error = original.get("error") == null ? null : Replies.map(original.get("error"));
        Object result;
        try {
            do {
                result = Results.convert((String) step.get("call"), run(step));
            } while (step.get("until_error") != null);
        } catch (GrapeException thrown) {
            boolean isExpected = error != null && error.get("status").equals("GRAPE_E_" + thrown.status())
                    && thrown.getMessage().contains((String) error.getOrDefault("message", ""))
                    && (error.get("what") == null || error.get("what").equals(thrown.what()))
                    && (error.get("reason") == null || error.get("reason").equals(thrown.reason()))
                    && (error.get("field") == null || error.get("field").equals(thrown.field()));
            return isExpected ? null : thrown.status() + " " + thrown.what() + ": " + thrown.getMessage();
        } catch (Calls.Impossible thrown) {
            if (error != null) {
                IMPOSSIBLE.add(thrown.getMessage());
                return null;
            }
            return thrown.getMessage();
        }
        boolean isExpected = error == null && (!step.containsKey("result")
                || matches(step.get("result"), result, false));
        return isExpected ? null : String.valueOf(result);
    }

    private static final Set<String> IMPOSSIBLE = new TreeSet<>();

    /** Replaces the names of variables that have a value. */
    private Object replace(Object value) {
        if (value instanceof Map<?, ?> map) {
            Map<Object, Object> replaced = new LinkedHashMap<>();
            map.forEach((name, each) -> replaced.put(name, replace(each)));
            return replaced;
        }
        if (value instanceof List<?> list) {
            List<Object> replaced = new ArrayList<>();
            list.forEach(each -> replaced.add(replace(each)));
            return replaced;
        }
        return variables.getOrDefault(value, value);
    }

    /** @param isExact  objects must not have other members than the expected ones */
    private boolean matches(Object want, Object got, boolean isExact) {
        if (want instanceof Map<?, ?> map) {
            return map.get("unordered") instanceof List<?> items
                    ? items.size() == ((List<?>) got).size() && items.stream().allMatch(
                            each -> ((List<?>) got).stream().anyMatch(other -> matches(each, other, isExact)))
                    : matchesObject(Replies.map(want), got == null ? Map.of() : got, isExact);
        }
        if (want instanceof List<?> items) {
            boolean isEqual = got instanceof List<?> list && list.size() == items.size();
            for (int i = 0; isEqual && i < items.size(); i++) {
                isEqual = matches(items.get(i), ((List<?>) got).get(i), isExact);
            }
            return isEqual;
        }
        if (want instanceof String name && name.startsWith("$")) {
            variables.put(name, got);
            return got != null;
        }
        if (want instanceof Double || got instanceof Double) {
            return want instanceof Number a && got instanceof Number b && Math.abs(a.doubleValue() - b.doubleValue())
                    <= 1e-5 * Math.max(1, Math.abs(a.doubleValue()));
        }
        return want == null ? got == null : want.equals(got);
    }

    private boolean matchesObject(Map<String, Object> want, Object got, boolean isExact) {
        if (!(got instanceof Map<?, ?> members) || isExact && !members.keySet().equals(want.keySet())) {
            return false;
        }
        return want.entrySet().stream().allMatch(each -> matches(each.getValue(), members.get(each.getKey()),
                isExact || each.getKey().equals("payload") || each.getKey().equals("vector")));
    }

    // --- cases ---

    @SuppressWarnings("unchecked")
    private static boolean runCase(String name, boolean isAsync, List<Object> steps) throws IOException {
        Path folder = Files.createTempDirectory("grape-conformance");
        Conformance run = new Conformance(isAsync, folder);
        try {
            for (Object step : steps) {
                String outcome = run.outcome((Map<String, Object>) step);
                if (outcome != null) {
                    System.out.println("  " + step + "\n  returned " + outcome);
                    System.out.println("FAILED " + name + (isAsync ? " (AsyncDatabase)" : " (Database)"));
                    return false;
                }
            }
            return true;
        } finally {
            run.transactions.values().stream().filter(Transaction.class::isInstance)
                    .forEach(transaction -> call(transaction, "close"));
            run.databases.forEach(Database::close);
            try (Stream<Path> paths = Files.walk(folder)) {
                paths.sorted(Comparator.reverseOrder()).map(Path::toFile).forEach(File::delete);
            }
        }
    }

    /** Prints the public methods that no case calls. Returns how many of them should be called. */
    private static int reportMethods() {
        Set<String> methods = new TreeSet<>();
        for (Class<?> owner : List.of(Database.class, AsyncDatabase.class, Collection.class, AsyncCollection.class,
                Transaction.class, AsyncTransaction.class, Filter.class, Field.class, Query.class, Vector.class,
                Batch.class, AliasAction.class, PointOperation.class, Durability.class, Embedder.class, Progress.class,
                OpenOptions.class, Point.class)) {
            methods.addAll(Calls.methods(owner));
        }
        Set<String> uncalled = new TreeSet<>(methods);
        uncalled.removeAll(Calls.CALLED);
        System.out.println(methods.size() - uncalled.size() + " of " + methods.size() + " public methods were called");
        UNCALLED.forEach((name, reason) -> System.out.println("not called: " + name + ": " + reason));
        uncalled.removeIf(name -> UNCALLED.containsKey(name) || UNCALLED.containsKey(name.split("\\.")[0]));
        uncalled.forEach(name -> System.out.println("FAILED no case calls " + name));
        return uncalled.size();
    }

    @SuppressWarnings("unchecked")
    public static void main(String[] files) throws IOException {
        int passed = 0;
        int failed = 0;
        for (String file : files) {
            Map<String, Object> content = Replies.map(Json.parse(Files.readString(Path.of(file))));
            for (Map<String, Object> each : (List<Map<String, Object>>) content.get("cases")) {
                List<Object> steps = new ArrayList<>((List<Object>) content.getOrDefault("setup", List.of()));
                steps.addAll((List<Object>) each.get("steps"));
                String name = (String) each.get("name");
                boolean isRight = runCase(name, false, steps) && runCase(name, true, steps);
                passed += isRight ? 1 : 0;
                failed += isRight ? 0 : 1;
            }
        }
        IMPOSSIBLE.forEach(call -> System.out.println("refused by the types of Java: " + call));
        int uncalled = reportMethods();
        System.out.println("conformance java: " + passed + " passed, " + failed + " failed");
        System.out.println(passed + " passed, " + (failed + uncalled) + " failed, 0 skipped");
        System.exit(failed + uncalled > 0 ? 1 : 0);
    }
}
