package io.github.grapedb.langchain4j;

import static dev.langchain4j.store.embedding.filter.Filter.not;
import static dev.langchain4j.store.embedding.filter.MetadataFilterBuilder.metadataKey;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.langchain4j.data.document.Metadata;
import dev.langchain4j.data.embedding.Embedding;
import dev.langchain4j.data.segment.TextSegment;
import dev.langchain4j.store.embedding.EmbeddingMatch;
import dev.langchain4j.store.embedding.EmbeddingSearchRequest;
import dev.langchain4j.store.embedding.filter.Filter;
import dev.langchain4j.store.embedding.filter.comparison.ContainsString;
import dev.langchain4j.store.embedding.filter.logical.And;
import dev.langchain4j.store.embedding.filter.logical.Not;
import dev.langchain4j.store.embedding.filter.logical.Or;
import dev.langchain4j.store.embedding.filter.comparison.IsGreaterThan;
import io.github.grapedb.Database;
import io.github.grapedb.Distance;
import io.github.grapedb.FacetValue;
import io.github.grapedb.GrapeException;
import io.github.grapedb.Vector;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What the suites of LangChain4j do not cover. */
class StoreTest {
    private static final Embedding EAST = Embedding.from(new float[] {1, 0});
    private static final List<Object> TEXTS = List.of("", "a", "ab", "B", "it's \"so\"", "\uffff", "\ud83c\udf47");
    private static final List<Object> NUMBERS = List.of(-1, 0, 1L, 1.0, 1.1f, 1.1, 2.5f, Long.MAX_VALUE);

    private final Database database = Database.inMemory();
    private final GrapeEmbeddingStore store = new GrapeEmbeddingStore(database);
    private final Random random = new Random(1);

    @AfterEach
    void close() {
        database.close();
    }

    private static EmbeddingSearchRequest request(Embedding query, Filter filter) {
        return EmbeddingSearchRequest.builder().queryEmbedding(query).maxResults(1000).filter(filter).build();
    }

    private void add(String id, Map<String, ?> metadata) {
        store.addAll(List.of(id), List.of(EAST), List.of(TextSegment.from("text", Metadata.from(metadata))));
    }

    private List<String> ids(Filter filter) {
        List<EmbeddingMatch<TextSegment>> matches = store.search(request(EAST, filter)).matches();
        assertThat(store.searchAsync(request(EAST, filter)).join().matches()).isEqualTo(matches);
        return matches.stream().map(EmbeddingMatch::embeddingId).toList();
    }

    @Test
    void entriesComeBackUnchangedAfterReopening(@TempDir Path folder) {
        List<String> ids = List.of("7", "D41D8CD98F00B204E9800998ECF8427E", "a/b \"c\"");
        TextSegment segment = TextSegment.from("a \"text\"\n\0\ud83c\udf47", new Metadata().put("int", 1).put("long", 1L)
                .put("float", 0.1f).put("whole", 2f).put("double", 2.0).put("uuid", new UUID(1, 2)).put("a\"b", "1"));
        try (Database first = Database.open(folder)) {
            new GrapeEmbeddingStore(first).addAll(ids, List.of(EAST, EAST, EAST), List.of(segment, segment, segment));
        }
        try (Database second = Database.open(folder)) {
            GrapeEmbeddingStore again = new GrapeEmbeddingStore(second);
            assertThat(again.search(request(EAST, null)).matches()).containsExactlyInAnyOrderElementsOf(
                    ids.stream().map(id -> new EmbeddingMatch<>(1.0, id, EAST, segment)).toList());
            again.removeAll(ids);
            assertThat(again.collection().count()).isZero();
        }
    }

    @Test
    void embeddingsOfAnyLengthComeBackBitForBit() {
        List<Embedding> embeddings = new ArrayList<>(List.of(Embedding.from(new float[8])));
        for (int count = 0; count < 900; count++) {
            float[] vector = new float[8];
            double scale = Math.pow(10, random.nextInt(-30, 30));
            for (int i = 0; i < vector.length; i++) {
                vector[i] = (float) (random.nextGaussian() * (count % 2 == 0 ? scale : 1));
            }
            embeddings.add(Embedding.from(vector));
            if (count % 2 == 1) { // near the library's tolerance
                embeddings.get(count + 1).normalize();
                embeddings.get(count + 1).vector()[0] += random.nextInt(8) * 1e-7f;
            }
        }
        List<String> ids = store.addAll(embeddings);
        assertThat(store.search(request(embeddings.get(1), null)).matches()).hasSameSizeAs(ids).allSatisfy(
                match -> assertThat(match.embedding()).isEqualTo(embeddings.get(ids.indexOf(match.embeddingId()))));
    }

    private Object anyOf(List<Object> values) {
        return values.get(random.nextInt(values.size()));
    }

    private Filter randomFilter(int depth) {
        String text = (String) anyOf(TEXTS);
        double number = Double.parseDouble(anyOf(NUMBERS.subList(0, 7)).toString());
        return switch (random.nextInt(depth == 0 ? 9 : 18)) {
            case 0 -> metadataKey("a.b c").isGreaterThan(text);
            case 1 -> metadataKey("a.b c").isLessThanOrEqualTo(text);
            case 2 -> metadataKey("a.b c").containsString(text);
            case 3 -> metadataKey("a.b c").isNotIn(text, "a");
            case 4 -> metadataKey("a.b c").isEqualTo(text);
            case 5 -> metadataKey("n").isNotEqualTo(number);
            case 6 -> metadataKey("n").isLessThan(number);
            case 7 -> metadataKey("n").isIn(List.of(anyOf(NUMBERS), anyOf(NUMBERS)));
            case 8 -> metadataKey("n").isGreaterThanOrEqualTo(random.nextInt(3));
            case 9, 10, 11 -> not(randomFilter(depth - 1));
            case 12, 13, 14 -> randomFilter(depth - 1).and(randomFilter(depth - 1));
            default -> randomFilter(depth - 1).or(randomFilter(depth - 1));
        };
    }

    @Test
    void filtersSelectWhatLangChain4jSelects() {
        Map<String, Metadata> all = new HashMap<>();
        for (int i = 0; i < 40; i++) {
            Map<String, Object> metadata = new HashMap<>(Map.of("a.b c", anyOf(TEXTS), "n", anyOf(NUMBERS)));
            metadata.remove(i % 4 == 0 ? "n" : i % 5 == 0 ? "a.b c" : "");
            all.put("id" + i, Metadata.from(metadata));
        }
        for (int round = 0; round < 100; round++) {
            all.forEach((id, metadata) -> add(id, metadata.toMap()));
            Filter filter = randomFilter(3);
            List<String> expected = all.keySet().stream().filter(id -> filter.test(all.get(id))).toList();
            assertThat(ids(filter)).as("%s", filter).containsExactlyInAnyOrderElementsOf(expected);
            if (hasEmptySubstring(filter)) {
                continue;
            }
            store.removeAll(filter);
            assertThat(store.collection().count()).as("%s", filter).isEqualTo(all.size() - expected.size());
        }
    }

    private static boolean hasEmptySubstring(Filter filter) {
        return switch (filter) {
            case ContainsString is -> is.comparisonValue().isEmpty();
            case Not not -> hasEmptySubstring(not.expression());
            case And and -> hasEmptySubstring(and.left()) || hasEmptySubstring(and.right());
            case Or or -> hasEmptySubstring(or.left()) || hasEmptySubstring(or.right());
            default -> false;
        };
    }

    @Test
    void aRemovalRefusesAnEmptySubstringButNotARangeWithoutValues() {
        add("b", Map.of("name", "b"));
        assertThatThrownBy(() -> store.removeAll(metadataKey("name").containsString("")))
                .hasMessageContaining("matches all points");
        store.removeAll(not(metadataKey("name").isLessThan("c")));
        assertThat(store.collection().count()).isEqualTo(1);
        store.removeAll(not(metadataKey("name").isLessThan("a")));
        assertThat(store.collection().count()).isZero();
    }

    @Test
    void textWrittenAfterTheLookupMatchesNeitherRangeNorItsOpposite() {
        add("old", Map.of("name", "a"));
        add("new", Map.of("name", "z"));
        Filters.Values before = path -> List.of(new FacetValue("a", 1));
        for (Filter filter : List.of(metadataKey("name").isLessThan("m"), not(metadataKey("name").isGreaterThan("m")))) {
            assertThat(store.collection().count(o -> o.filter(Filters.translate(filter, before)))).isEqualTo(1);
        }
    }

    private void expectSelection(Map<String, Metadata> all, Filter filter) {
        for (Filter each : List.of(filter, not(filter))) {
            assertThat(ids(each)).as("%s", each).containsExactlyInAnyOrderElementsOf(
                    all.keySet().stream().filter(id -> each.test(all.get(id))).toList());
        }
    }

    @Test
    void textsThatSpellUuidsAreComparedAsStored() {
        String hash = "9e107d9d372bb6826bd81d3542a419d6";
        String same = "9e107d9d-372b-b682-6bd8-1d3542a419d6";
        List<String> texts = List.of(hash, same, hash.toUpperCase(), "{" + same + "}", "urn:uuid:" + same, "9e107d9d",
                "9e107D9d372bb6826bd81d3542a419d6", "B0000000-0000-4000-8000-000000000000", "C", "", hash + "0");
        Map<String, Metadata> all = new HashMap<>(Map.of("none", new Metadata()));
        texts.forEach(text -> all.put("id" + all.size(), Metadata.from("key", text)));
        all.forEach((id, metadata) -> add(id, metadata.toMap()));
        for (String index : List.of("uuid", "keyword", "")) {
            if (index.isEmpty()) {
                store.collection().deleteIndex("metadata.key");
            } else {
                store.collection().createIndex("metadata.key", index);
            }
            for (String text : texts) {
                expectSelection(all, metadataKey("key").isLessThan(text));
                expectSelection(all, metadataKey("key").isGreaterThan(text));
                expectSelection(all, metadataKey("key").isEqualTo(text));
                expectSelection(all, metadataKey("key").isNotIn(text, same, "C"));
            }
        }
    }

    @Test
    void longListsOfUuidsCanBeUsed() {
        List<UUID> uuids = random.longs(20_000).mapToObj(bits -> new UUID(bits, ~bits)).toList();
        add("listed", Map.of("key", uuids.get(7)));
        add("upper", Map.of("key", uuids.get(7).toString().toUpperCase()));
        add("other", Map.of("key", new UUID(1, 2)));
        assertThat(ids(metadataKey("key").isIn(uuids))).containsExactly("listed");
    }

    @Test
    void uuidsAreOrderedAsInJava() {
        List<UUID> uuids = List.of(new UUID(-1, 0), new UUID(1, -1), new UUID(1, 2), new UUID(Long.MAX_VALUE, 0));
        Map<String, Metadata> all = new HashMap<>(Map.of("none", new Metadata()));
        uuids.forEach(uuid -> all.put("id" + all.size(), new Metadata().put("key", uuid)));
        all.forEach((id, metadata) -> add(id, metadata.toMap()));
        uuids.forEach(uuid -> expectSelection(all, new IsGreaterThan("key", uuid)));
    }

    @Test
    void refusedFirstWriteCreatesNoCollection() {
        Embedding invalid = Embedding.from(new float[] {1, Float.NaN, 3});
        assertThatThrownBy(() -> store.add(invalid)).hasMessageContaining("NaN");
        assertThatThrownBy(() -> store.addAll(List.of(Embedding.from(new float[3]), EAST)))
                .isInstanceOf(GrapeException.class);
        assertThatThrownBy(() -> store.add("a".repeat(256), EAST)).isInstanceOf(GrapeException.class);
        assertThat(database.collections()).isEmpty();
    }

    @Test
    void datesAreComparedAsTimes() {
        add("before", Map.of("day", "2024-03-01T00:30:00+01:00"));
        add("after", Map.of("day", "2024-03-02"));
        assertThat(ids(new IsGreaterThan("day", LocalDate.of(2024, 3, 1)))).containsExactly("after");
    }

    @Test
    void readsAndRemovalsCreateNoCollection() {
        Filter filter = metadataKey("name").isGreaterThan("a");
        assertThat(ids(null)).isEmpty();
        assertThat(ids(filter)).isEmpty();
        store.remove("a");
        store.removeAll(filter);
        store.removeAll();
        assertThat(database.collections()).isEmpty();
    }

    @Test
    void severalThreadsCanMakeTheFirstWrite(@TempDir Path folder) throws InterruptedException {
        ExecutorService threads = Executors.newFixedThreadPool(8);
        try (Database onDisk = Database.open(folder)) {
            for (int round = 0; round < 10; round++) {
                GrapeEmbeddingStore fresh = new GrapeEmbeddingStore(onDisk, "round" + round);
                threads.invokeAll(Collections.<Callable<String>>nCopies(8, () -> fresh.add(EAST)));
                assertThat(fresh.collection().count()).isEqualTo(8);
            }
        } finally {
            threads.shutdown();
        }
    }

    @Test
    void cancelledSearchDoesNotRun() {
        CompletableFuture<Void> entered = new CompletableFuture<>();
        CompletableFuture<float[][]> vectors = new CompletableFuture<>();
        try (Database narrow = Database.inMemory(o -> o.threadsMax(1))) {
            GrapeEmbeddingStore queued = new GrapeEmbeddingStore(narrow);
            queued.add(EAST);
            queued.collection().update(o -> o.resultCacheBytes(1 << 20));
            narrow.registerEmbedder("slow", texts -> {
                entered.complete(null);
                return vectors.join();
            });
            narrow.async().collection("langchain4j").search(o -> o.query(Vector.text("a", "slow")));
            entered.orTimeout(60, TimeUnit.SECONDS).join();
            queued.searchAsync(request(EAST, null)).cancel(false);
            var next = queued.searchAsync(request(EAST, null));
            vectors.complete(new float[][] {{0, 1}});
            assertThat(next.join().matches()).hasSize(1);
            // Otherwise the second search would have found the result of the first.
            assertThat(queued.collection().info().get("grape")).extracting("result_cache.hits").isEqualTo(0L);
        }
    }

    @Test
    void pointsOfOtherProgramsCanBeRead() {
        database.createCollection("langchain4j", o -> o.vectors("", v -> v.size(2).distance(Distance.COSINE))
                .vectors("other", v -> v.size(1).distance(Distance.DOT)));
        store.collection().upsert(new long[] {5}, new float[][] {{1, 0}}, List.of(Map.of("page_content", "oak",
                "metadata", Map.of("page", 1, "tags", List.of("a")))));
        assertThat(new GrapeEmbeddingStore(database).search(request(EAST, null)).matches()).containsExactly(
                new EmbeddingMatch<>(1.0, "5", EAST, TextSegment.from("oak", new Metadata().put("page", 1L))));
        store.remove("5"); // another id
        assertThat(ids(null)).containsExactly("5");
        store.collection().delete(o -> o.points(5));
        assertThat(ids(null)).isEmpty();
    }

    @Test
    void errorsNameTheirCause() {
        store.add(EAST);
        Embedding longer = Embedding.from(new float[] {1, 2, 3});
        assertThatThrownBy(() -> store.addAll(List.of(EAST, longer))).isInstanceOf(GrapeException.class);
        assertThat(store.searchAsync(request(longer, null)).handle((found, error) -> error).join())
                .isInstanceOfSatisfying(GrapeException.class, e -> assertThat(e.reason()).isEqualTo("wrong_dimension"));
        assertThatThrownBy(() -> store.add(Embedding.from(new float[] {1, Float.NaN}))).hasMessageContaining("NaN");
        assertThatThrownBy(() -> store.add(" ", EAST)).hasMessage("id cannot be null or blank");
        assertThatThrownBy(() -> store.add(null)).hasMessage("embedding cannot be null");
        assertThatThrownBy(() -> add("a", Map.of("n", Double.NaN))).hasMessageContaining("metadata 'n'");
        assertThatThrownBy(() -> store.removeAll(metadataKey("a\".\"b").isEqualTo(1))).hasMessageContaining("quotation");
        assertThatThrownBy(() -> store.removeAll(metadata -> true)).hasMessageContaining("cannot evaluate");
        assertThat(ids(null)).hasSize(1);
        database.createCollection("far", o -> o.vectors(v -> v.size(2).distance(Distance.EUCLID)));
        assertThatThrownBy(() -> new GrapeEmbeddingStore(database, "far")).hasMessageEndingWith("but has Euclid");
    }

    @Test
    void exampleOfTheManualPrintsWhatItSays(@TempDir Path folder) throws IOException, InterruptedException {
        String page = Files.readString(Path.of(System.getProperty("grape.root"), "docs", "frameworks.md"));
        Matcher example = Pattern.compile("```java\n(.*?)```\n\nIt prints `(.*?)`", Pattern.DOTALL).matcher(page);
        assertThat(example.find()).isTrue();
        Files.writeString(folder.resolve("First.java"), example.group(1));
        Process java = new ProcessBuilder(System.getProperty("java.home") + "/bin/java", "-cp",
                System.getProperty("java.class.path"), "First.java").directory(folder.toFile()).start();
        assertThat(new String(java.getInputStream().readAllBytes()))
                .as(new String(java.getErrorStream().readAllBytes())).isEqualTo(example.group(2) + "\n");
        assertThat(java.waitFor()).isZero();
    }
}
