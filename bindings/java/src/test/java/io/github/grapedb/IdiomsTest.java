package io.github.grapedb;

import static io.github.grapedb.Filter.field;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.time.DayOfWeek;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests records, paths, streams and the number of threads. */
class IdiomsTest {
    private record Author(String name, Optional<Author> teacher) {}

    private record Book(int pages, float weight, boolean isRead, LocalDate printed, UUID key, DayOfWeek day,
                        List<Author> authors, Set<Short> parts, Map<String, Double> prices, String note) {}

    private record Sizes(byte[] sizes) {}

    private final Database db = Database.inMemory();
    private final Collection points = db.createCollection("points", 2);

    @BeforeEach
    void fill() {
        for (int i = 1; i <= 4; i++) {
            store(i, Map.of("rank", i));
        }
    }

    @AfterEach
    void close() {
        db.close();
    }

    private Point store(int id, Map<String, ?> payload) {
        points.upsert(o -> o.points(p -> p.id(id).vector(id, 1f).payload(payload)));
        return points.get(id);
    }

    @Test
    void aRecordComesBackAsItWasStored() {
        Author ada = new Author("Ada", Optional.of(new Author("Mary", Optional.empty())));
        Book book = new Book(7, 0.1f, true, LocalDate.of(1843, 8, 24), new UUID(1, 2), DayOfWeek.MONDAY, List.of(ada),
                Set.of((short) 3), Map.of("new", 2.0), null);
        points.upsert(o -> o.points(p -> p.id(1).vector(1f, 1f).payload(Point.payloadOf(book))));
        assertEquals(book, points.get(1).payload(Book.class));
        assertArrayEquals(new byte[] {1, 2}, store(1, Map.of("sizes", List.of(1, 2.0), "other", 1))
                .payload(Sizes.class).sizes());
    }

    @Test
    void aValueThatDoesNotFitIsNamed() {
        for (Object size : new Object[] {128, 1.5, "1", true, List.of(1), Map.of(), Optional.empty()}) {
            Point point = store(1, Map.of("sizes", List.of(1, size)));
            String message = assertThrows(GrapeException.class, () -> point.payload(Sizes.class)).getMessage();
            assertTrue(message.matches(".*payload\\.sizes\\[1]: cannot convert .* to byte"), message);
        }
        assertThrows(GrapeException.class, () -> points.get(2).payload(Thread.class));
        assertThrows(GrapeException.class, () -> Point.payloadOf("text"));
    }

    @Test
    void pointsWithTheSameContentAreEqual() {
        List<Point> first = points.stream(o -> o.withVector(true)).toList();
        assertEquals(Set.copyOf(first), Set.copyOf(points.stream(o -> o.withVector(true)).toList()));
        assertNotEquals(first.get(0), first.get(1));
        assertNotEquals(first.get(0), points.get(1));
    }

    @Test
    void filtersTakeCollections() {
        assertEquals(List.of(2L, 4L),
                points.stream(o -> o.filter(field("rank").in(List.of(2, 4)))).map(Point::id).toList());
        assertEquals(3, points.count(o -> o.filter(field("rank").notIn(Set.of(1)))));
    }

    @Test
    void pathsOpenAndTakeBackups(@TempDir Path folder) {
        db.backup(folder.resolve("copy"));
        try (Database copy = Database.open(folder.resolve("copy"))) {
            assertEquals(4, copy.collection("points").count());
        }
    }

    @Test
    void manyCallsShareFewThreads() {
        Set<Thread> threads = ConcurrentHashMap.newKeySet();
        AsyncCollection async = db.async().collection("points");
        for (int i = 0; i < 1000; i++) {
            async.count().thenRun(() -> threads.add(Thread.currentThread())).join();
        }
        // Other tests may have made the pool grow.
        assertTrue(threads.size() <= 70 + Runtime.getRuntime().availableProcessors(), threads.size() + " threads");
    }

    @Test
    void functionsMayWaitForOtherCalls() throws Exception {
        AsyncCollection async = db.async().collection("points");
        List<CompletableFuture<Long>> sums = new ArrayList<>();
        for (int i = 0; i < 50; i++) {
            sums.add(async.count().thenApply(count -> count + async.count().join()));
        }
        for (CompletableFuture<Long> sum : sums) {
            assertEquals(8, sum.get(60, TimeUnit.SECONDS));
        }
    }
}
