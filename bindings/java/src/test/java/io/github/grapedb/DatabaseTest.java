package io.github.grapedb;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.grapedb.GrapeException.Status;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.FloatBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/** Tests what is special in Java; Conformance.java tests the operations. */
class DatabaseTest {
    private static GrapeException assertFails(Status status, Executable call) {
        GrapeException error = assertThrows(GrapeException.class, call);
        assertEquals(status, error.status(), error.getMessage());
        return error;
    }

    @Test
    void callsAfterCloseFail() {
        Database db = Database.inMemory();
        Collection words = db.createCollection("words", 2);
        Transaction transaction = db.transaction();
        db.close();
        db.close();
        assertFails(Status.CLOSED, words::count);
        assertFails(Status.CLOSED, () -> words.search(new float[] {1, 0}, 1));
        assertFails(Status.CLOSED, () -> db.async().info());
        assertFails(Status.CLOSED, () -> db.registerEmbedder("model", texts -> null));
        transaction.close();
    }

    @Test
    void noAlternativesMatchNoPoints() {
        try (Database db = Database.inMemory()) {
            Collection words = db.createCollection("words", 2);
            words.upsert(new long[] {1}, new float[][] {{1, 0}}, null);
            words.delete(o -> o.filter(Filter.minShould(1)));
            assertEquals(1, words.count());
        }
    }

    @Test
    @SuppressWarnings("unchecked")
    void filtersInWrites() throws IOException {
        Object table = Json.parse(Files.readString(Path.of("../filters_in_writes.json")));
        try (Database db = Database.inMemory()) {
            Collection words = db.createCollection("words", 2);
            Map<String, Object> payload = Map.of("n", 1);
            words.upsert(new long[] {1, 2}, new float[][] {{1, 0}, {0, 1}}, List.of(payload, payload));
            for (Map<String, ?> each : (List<Map<String, ?>>) table) {
                Filter filter = Filter.of((Map<String, ?>) each.get("filter"));
                words.count(o -> o.filter(filter));
                if (each.get("error") instanceof String error) {
                    String message = assertFails(Status.INVALID, () -> words.delete(o -> o.filter(filter))).getMessage();
                    assertTrue(message.contains(error), message);
                } else {
                    assertEquals(each.get("points"), words.setPayload(o -> o.filter(filter).payload(payload)).points());
                }
            }
            assertFails(Status.INVALID, () -> words.delete(o -> o.filter(Filter.field("n").range(Map.of()))));
            assertEquals(0, words.delete(o -> o.filter(Filter.minShould(1))).points());
        }
    }

    private static Collection years(Database db) {
        Collection years = db.createCollection("years", 2, o -> o.resultCacheBytes(1 << 20));
        years.upsert(new long[] {1, 2, 3}, new float[][] {{1, 0}, {1, 1}, {0, 1}},
                List.of(Map.of("year", 1989), Map.of("year", 1990), Map.of("year", 1991)));
        return years;
    }

    private static void assertCause(String reason, String field, Executable call) {
        GrapeException error = assertThrows(GrapeException.class, call);
        assertEquals(Arrays.asList(reason, field), Arrays.asList(error.reason(), error.field()));
    }

    @Test
    void errorsHaveAReasonAndAField() {
        Database db = Database.inMemory();
        Collection years = years(db);
        assertCause("wrong_dimension", "query", () -> years.search(new float[] {1}, 1));
        assertCause("no_point", "id", () -> years.get(9));
        var future = db.async().collection("years").search(new float[] {1}, 1);
        assertCause("wrong_dimension", "query", () -> {
            throw future.handle((hits, error) -> error).join();
        });
        db.close();
        assertCause(null, null, years::count);
    }

    @Test
    void allWritesGuardFilters() {
        try (Database db = Database.inMemory()) {
            Collection years = years(db);
            Map<String, ?> all = Map.of("must_not", List.of());
            assertCause("filter_matches_all", "filter", () -> years.delete(o -> o.filter(Filter.of(all))));
            assertCause("filter_matches_all", "operations[0].delete.filter", () -> db.batchUpdate(
                    o -> o.collectionName("years").operations(PointOperation.delete(d -> d.filter(Filter.of(all))))));
            assertCause("filter_matches_all", "filter",
                    () -> db.request(Map.of("delete_points", Map.of("collection_name", "years", "filter", all))));
            assertEquals(3, years.count());
        }
    }

    @Test
    void filtersCanBeTexts() {
        try (Database db = Database.inMemory()) {
            Collection years = years(db);
            Filter recent = Filter.where("year >= 1990");
            assertEquals(2, years.count(o -> o.filter(recent)));
            assertEquals(2, years.count(o -> o.filter(recent.not().or(Filter.where("year = 1991")))));
            assertFails(Status.INVALID, () -> years.delete(o -> o.filter(Filter.where(""))));
            assertEquals(1, years.delete(o -> o.filter(recent.and(Filter.field("year").lt(1991)))).points());
        }
    }

    @Test
    void theResultCacheCanBeSetAndRemoved() {
        try (Database db = Database.inMemory()) {
            Collection years = years(db);
            IntStream.range(0, 3).forEach(i -> years.search(new float[] {1, 0}, 1));
            assertEquals(2L, Replies.map(Replies.map(years.info().get("grape")).get("result_cache")).get("hits"));
            years.update(o -> o.resultCacheBytes(0));
            assertFalse(Replies.map(years.info().get("grape")).containsKey("result_cache"));
        }
    }

    @Test
    void closeWorksAfterItWasRefused() {
        Database db = Database.inMemory();
        Collection words = db.createCollection("words", 2);
        db.registerEmbedder("model", texts -> {
            assertFails(Status.INVALID, db::close);
            return new float[][] {{1, 0}};
        });
        Map<String, ?> query = Map.of("text", "elm", "model", "model");
        db.async().request(Map.of("query_points", Map.of("collection_name", "words", "query", query))).join();
        db.close();
        assertFails(Status.CLOSED, words::count);
    }

    @Test
    void garbageCollectorClosesAbandonedDatabases(@TempDir Path folder) throws InterruptedException {
        String path = folder.resolve("db").toString();
        Collection words = Database.open(path, o -> o.shared(false)).createCollection("words", 2);
        System.gc();
        assertEquals(0, words.count()); // a collection keeps its database open
        assertFails(Status.BUSY, () -> Database.open(path, o -> o.shared(false)));
        words = null;
        for (int i = 0; i < 200; i++) {
            System.gc();
            Thread.sleep(10);
            try (Database again = Database.open(path, o -> o.shared(false))) {
                assertEquals(List.of("words"), again.collections());
                return;
            } catch (GrapeException error) {
                assertEquals(Status.BUSY, error.status());
            }
        }
        throw new AssertionError("the database is still open");
    }

    @Test
    void threadsCanUseADatabaseAtTheSameTime() {
        try (Database db = Database.inMemory()) {
            Collection words = db.createCollection("words", 2);
            List<CompletableFuture<?>> calls = new ArrayList<>();
            for (long id = 0; id < 400; id++) {
                long[] ids = {id};
                float[][] vectors = {{1, id}};
                calls.add(CompletableFuture.runAsync(() -> {
                    words.upsert(ids, vectors, null);
                    assertEquals(ids[0], words.search(o -> o.query(vectors[0]).filter(Filter.hasId(ids))).get(0).id());
                }));
                calls.add(db.async().collection("words").search(vectors[0], 3));
            }
            calls.forEach(CompletableFuture::join);
            assertEquals(400, words.count());
        }
    }

    /** The heap must not contain copies of the vectors, neither as arrays nor as text. */
    @Test
    void vectorsAreNotCopiedInTheHeap() {
        int count = 4096;
        int dim = 768;
        FloatBuffer buffer = ByteBuffer.allocateDirect(count * dim * Float.BYTES).order(ByteOrder.nativeOrder())
                .asFloatBuffer();
        float[][] rows = new float[count][dim];
        for (int i = 0; i < count; i++) {
            Arrays.fill(rows[i], i + 1);
            buffer.put(rows[i]);
        }
        buffer.flip();
        long[] ids = LongStream.range(0, count).toArray();
        try (Database db = Database.inMemory()) {
            Collection words = db.createCollection("words", o -> o.vectors(v -> v.size(dim).distance(Distance.DOT)));
            words.upsert(new long[] {0}, new float[][] {rows[0]}, null);
            long used = allocated(() -> words.upsert(ids, rows, null));
            assertTrue(used < 1 << 20, used + " bytes for arrays");
            used = allocated(() -> words.upsert(o -> o.batch(new Batch(ids).vectors("", buffer, dim))));
            assertTrue(used < 1 << 20, used + " bytes for a direct buffer");
            assertEquals(7, words.get(6, o -> o.withVector(true)).vector()[dim - 1]);
        }
    }

    private static long allocated(Runnable call) {
        var threads = (com.sun.management.ThreadMXBean) ManagementFactory.getThreadMXBean();
        long before = threads.getCurrentThreadAllocatedBytes();
        call.run();
        return threads.getCurrentThreadAllocatedBytes() - before;
    }

    @Test
    void buffersWithOtherLayoutsAreConverted() {
        try (Database db = Database.inMemory()) {
            Collection words = db.createCollection("words", o -> o.vectors(v -> v.size(2).distance(Distance.DOT)));
            FloatBuffer heap = FloatBuffer.wrap(new float[] {9, 9, 1, 2, 3, 4}).position(2);
            words.upsert(o -> o.batch(new Batch(1, 2).vectors("", heap, 2)));
            FloatBuffer bigEndian = ByteBuffer.allocateDirect(8).asFloatBuffer().put(5).put(6).flip();
            words.upsert(o -> o.batch(new Batch(3).vectors("", bigEndian, 2)));
            String found = words.getMany(o -> o.ids(1, 2, 3).withVector(true)).stream()
                    .map(point -> Arrays.toString(point.vector())).toList().toString();
            assertEquals("[[1.0, 2.0], [3.0, 4.0], [5.0, 6.0]]", found);
            assertEquals(2, heap.position());
            assertFails(Status.INVALID, () -> new Batch(1).vectors("", heap, 3));
        }
    }

    @Test
    void buffersCanHaveSmallNumbers() {
        ByteBuffer direct = ByteBuffer.allocateDirect(4).order(ByteOrder.nativeOrder());
        direct.putShort((short) 0x3c00).putShort((short) 0xc000).flip(); // 1 and -2
        try (Database db = Database.inMemory()) {
            Collection words = db.createCollection("words", o -> o
                    .vectors("half", v -> v.size(2).distance(Distance.DOT).datatype(Datatype.FLOAT16))
                    .vectors("signed", v -> v.size(2).distance(Distance.DOT).datatype(Datatype.INT8))
                    .vectors("byte", v -> v.size(2).distance(Distance.DOT).datatype(Datatype.UINT8)));
            words.upsert(o -> o.batch(new Batch(1).vectors("half", direct.asShortBuffer(), 2)
                    .signedVectors("signed", ByteBuffer.wrap(new byte[] {3, -1}), 2)
                    .vectors("byte", ByteBuffer.wrap(new byte[] {3, -1}), 2)));
            Map<String, Object> vectors = words.get(1, o -> o.withVector(true)).vectors();
            assertArrayEquals(new float[] {1, -2}, (float[]) vectors.get("half"));
            assertArrayEquals(new float[] {3, 255}, (float[]) vectors.get("byte"));
            assertArrayEquals(new float[] {3, -1}, (float[]) vectors.get("signed"));
        }
    }

    @Test
    void listsCanBeEmpty() {
        try (Database db = Database.inMemory()) {
            Collection words = db.createCollection("words", 2);
            assertEquals(0, words.upsert(new long[0], new float[0][], List.of()).points());
            assertEquals(0, words.delete().points());
            assertEquals(List.of(), words.getMany());
            assertEquals(List.of(), words.searchMany(new float[0][], o -> o.limit(1)));
            assertFails(Status.INVALID, () -> words.search(new float[0], 1));
            assertFails(Status.INVALID, () -> words.delete(-1));
        }
    }

    @Test
    void embeddersComputeVectors() {
        Embedder embedder = new Embedder() {
            @Override
            public float[][] embed(List<String> texts) {
                return texts.stream().map(text -> new float[] {text.length(), 1}).toArray(float[][]::new);
            }

            @Override
            public float[][] embedQueries(List<String> texts) {
                return texts.stream().map(text -> new float[] {1, 0}).toArray(float[][]::new);
            }
        };
        try (Database db = Database.inMemory()) {
            db.registerEmbedder("length", embedder);
            Collection words = db.createCollection("words", o -> o.vectors(v -> v.size(2).distance(Distance.DOT)));
            words.upsert(o -> o.points(p -> p.id(1).vector(Vector.text("Überfluß 🍇", "length"))));
            assertEquals(11, words.search(o -> o.query(Vector.text("?", "length"))).get(0).score());
            var future = db.async().collection("words").search(o -> o.query(Vector.text("?", "length")));
            assertEquals(11, future.join().get(0).score());
        }
    }

    @Test
    void anEmbedderNoticesAStop() {
        List<Boolean> seen = new ArrayList<>();
        try (Database db = Database.inMemory()) {
            db.registerEmbedder("small", texts -> {
                seen.add(Embedder.isStopped());
                Thread.currentThread().interrupt();
                for (long end = System.nanoTime() + 60_000_000_000L; !Embedder.isStopped() && System.nanoTime() < end;) {
                    Thread.yield();
                }
                seen.add(Embedder.isStopped());
                return new float[][] {{1, 0}};
            });
            Collection words = db.createCollection("words", 2);
            assertFails(Status.CANCELLED, () -> words.search(o -> o.query(Vector.text("oak", "small"))));
            assertTrue(Thread.interrupted());
            assertEquals(List.of(false, true), seen);
        }
    }

    @Test
    void exceptionsOfEmbeddersAreTheCause() {
        RuntimeException thrown = new IllegalStateException("no model");
        try (Database db = Database.inMemory()) {
            db.registerEmbedder("broken", texts -> {
                throw thrown;
            });
            db.registerEmbedder("wrong", texts -> new float[][] {{1}, {2, 3}});
            Collection words = db.createCollection("words", 2);
            GrapeException error = assertFails(Status.IO,
                    () -> words.search(o -> o.query(Vector.text("oak", "broken"))));
            assertSame(thrown, error.getCause());
            assertTrue(error.getMessage().contains("no model"), error.getMessage());
            error = assertFails(Status.IO, () -> words.search(o -> o.query(Vector.text("oak", "wrong"))));
            assertSame(null, error.getCause());
            var future = db.async().collection("words").search(o -> o.query(Vector.text("oak", "broken")));
            Throwable failure = assertThrows(CompletionException.class, future::join).getCause();
            assertSame(thrown, assertThrows(GrapeException.class, () -> {
                throw failure;
            }).getCause());
            db.registerEmbedder("broken", null);
            error = assertFails(Status.INVALID, () -> words.search(o -> o.query(Vector.text("oak", "broken"))));
            assertSame(null, error.getCause());
        }
    }

    @Test
    void progressCanCancelABackup(@TempDir Path folder) {
        try (Database db = Database.inMemory()) {
            db.createCollection("words", 2).upsert(new long[] {1}, new float[][] {{1, 0}}, null);
            RuntimeException thrown = new IllegalStateException("stop");
            Path copy = folder.resolve("copy");
            GrapeException error = assertFails(Status.CANCELLED, () -> db.backup(copy.toString(), null, (done, total) -> {
                throw thrown;
            }));
            assertSame(thrown, error.getCause());
            assertFalse(Files.exists(copy));
            db.backup(copy.toString());
            try (Database other = Database.open(copy.toString(), o -> o.create(false))) {
                assertEquals(1, other.collection("words").count());
            }
        }
    }

    @Test
    void encryptedDatabasesNeedTheirKey(@TempDir Path folder) throws IOException {
        String key = "file:" + Files.writeString(folder.resolve("a.key"), "a".repeat(64));
        String other = "file:" + Files.writeString(folder.resolve("b.key"), "b".repeat(64));
        String path = folder.resolve("words").toString();
        String copy = folder.resolve("copy").toString();
        try (Database db = Database.open(path, o -> o.key(key))) {
            db.createCollection("words", 2).upsert(new long[] {1}, new float[][] {{1, 0}}, null);
            assertFails(Status.KEY, () -> Database.open(path));
            assertFails(Status.KEY, () -> Database.open(path, o -> o.key(other)));
            db.backup(copy, null, other, (done, total) -> {});
        }
        assertFails(Status.KEY, () -> Database.open(copy));
        assertFails(Status.KEY, () -> Database.open(copy, o -> o.key(key)));
        assertFails(Status.INVALID, () -> Database.open(copy, o -> o.key("")));
        try (Database db = Database.open(copy, o -> o.key(other).warmUp(true))) {
            assertEquals(1, db.collection("words").count());
            assertEquals("healthy", Replies.map(Replies.map(db.health().get("checks")).get("store")).get("level"));
            assertEquals("ready", db.async().health().join().get("state"));
        }
    }

    @Test
    void anInterruptionEndsALongCall() {
        try (Database db = Database.inMemory(o -> o.background(false).lowPriority(true).buildThreadsMax(1))) {
            float[][] vectors = new float[100_000][];
            Arrays.setAll(vectors, i -> new float[] {i % 317, i % 331, 1});
            Collection words = db.createCollection("words", 3);
            words.upsert(LongStream.range(0, vectors.length).toArray(), vectors, null);
            Thread.currentThread().interrupt();
            assertEquals(Status.CANCELLED, assertThrows(GrapeException.class, db::optimize).status());
            assertTrue(Thread.interrupted());
            db.releaseMemory();
            assertEquals(vectors.length, words.count());
        }
    }

    @Test
    void closeCancelsWaitingCalls() {
        Database db = Database.inMemory(o -> o.threadsMax(1).waitingMax(1000));
        Collection words = db.createCollection("words", 2);
        words.upsert(new long[] {1}, new float[][] {{1, 0}}, null);
        var calls = IntStream.range(0, 500).mapToObj(i -> db.async().collection("words").count()).toList();
        calls.get(499).cancel(false);
        db.close();
        for (CompletableFuture<Long> call : calls) {
            try {
                assertEquals(1, call.join());
            } catch (CompletionException error) {
                assertEquals(Status.CANCELLED, ((GrapeException) error.getCause()).status());
            } catch (java.util.concurrent.CancellationException error) {
                assertSame(calls.get(499), call);
            }
        }
    }

    /** The read compares 16384 points with each other 200 times, which would take many minutes. */
    @Test
    void runningReadsCanBeEnded() throws InterruptedException {
        int count = 16384;
        Map<String, ?> query = Map.of("nearest", Map.of("text", "a", "model", "start"),
                "mmr", Map.of("candidates_limit", count));
        Map<String, ?> search = Map.of("collection_name", "words", "limit", count, "query", query);
        Map<String, ?> read = Map.of("query_batch_points", Map.of("searches", Collections.nCopies(200, search)));
        try (Database db = Database.inMemory(o -> o.threadsMax(1))) {
            float[][] vectors = IntStream.range(0, count).mapToObj(i -> new float[] {i % 128, i / 128 + 1})
                    .toArray(float[][]::new);
            db.createCollection("words", 2).upsert(LongStream.range(0, count).toArray(), vectors, null);
            Semaphore started = new Semaphore(0);
            db.registerEmbedder("start", texts -> {
                started.release();
                return new float[][] {{1, 1}};
            });
            CompletableFuture<Object> cancelled = db.async().request(read);
            started.acquire();
            assertTrue(cancelled.cancel(true));
            CompletableFuture<Object> late = db.async().request(read);
            started.acquire();
            late.orTimeout(1, TimeUnit.MILLISECONDS);
            Throwable cause = assertThrows(CompletionException.class, late::join).getCause();
            assertEquals(TimeoutException.class, cause.getClass());
            assertEquals(count, db.async().collection("words").count().join()); // The only thread is free again.
        }
    }

    @Test
    void continuationsCanCloseTheDatabase() {
        Database db = Database.inMemory();
        db.async().info().thenAccept(info -> db.close()).join();
        assertFails(Status.CLOSED, db::info);
    }

    @Test
    void restRequestsAreAnswered() {
        try (Database db = Database.inMemory()) {
            db.createCollection("Wörter", 2).upsert(new long[] {1}, new float[][] {{1, 0}}, null);
            HttpResponse found = db.rest("POST", "/collections/W%C3%B6rter/points/count", "timeout=9", "{}");
            assertEquals(200, found.status(), found.body());
            assertTrue(found.body().contains("\"count\":1"), found.body());
            HttpResponse missing = db.rest("GET", "/collections/Bäume", "", "");
            assertEquals(404, missing.status());
            assertTrue(missing.body().contains("Bäume"), missing.body());
            assertFails(Status.INVALID, () -> db.rest("DELETE", "/collections/Wörter\0", "", ""));
        }
    }

    @Test
    void unpairedSurrogatesAreRefused() {
        try (Database db = Database.inMemory()) {
            assertFails(Status.INVALID, () -> db.rest("PUT", "/collections/a", "", "{\"metadata\":{\"a\":\"\ud800\"}}"));
        }
    }

    @Test
    void valuesWithoutJsonFormAreRefused() {
        List<Object> cycle = new ArrayList<>();
        cycle.add(cycle);
        try (Database db = Database.inMemory()) {
            Collection words = db.createCollection("words", 1);
            for (Object value : List.of(new Object(), cycle)) {
                assertFails(Status.INVALID, () -> words.upsert(o -> o.points(p -> p.id(1).payload(Map.of("a", value)))));
            }
        }
    }

    @Test
    void payloadsKeepTheirValues() {
        try (Database db = Database.inMemory()) {
            Collection words = db.createCollection("words", 1);
            Map<String, Object> payload = Map.of("text", "\"Trauben\" \n\t\\ 🍇 \u0001", "numbers", new double[] {1.5, -2e300},
                    "date", LocalDate.of(2024, 2, 29), "list", List.of(true, Map.of(), Long.MIN_VALUE));
            words.upsert(o -> o.points(p -> p.id(1).payload(payload), p -> p.id("Traube 🍇").payload("{\"a\": null}")));
            Map<String, Object> found = words.get(1).payload();
            assertEquals(payload.get("text"), found.get("text"));
            assertEquals(List.of(1.5, -2e300), found.get("numbers"));
            assertEquals("2024-02-29", found.get("date"));
            assertEquals(payload.get("list"), found.get("list"));
            assertEquals("Traube 🍇", words.get("Traube 🍇").id());
            assertFails(Status.INVALID, () -> words.setPayload(o -> o.points(1).payload(Map.of("n", Double.NaN))));
            assertFails(Status.INVALID, () -> words.setPayload(o -> o.points(1).payload("{\"n\": }")));
        }
    }
}
