package io.github.grapedb;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.UUID;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** Compares the short path of searches with JSON, which the option {@code withVector} needs. */
class PlainSearchTest {
    private final Random random = new Random(7);

    @SafeVarargs
    private <T> T pick(T... values) {
        return values[random.nextInt(values.length)];
    }

    private float[] vector() {
        return new float[] {random.nextFloat() - 0.5f, random.nextFloat(), random.nextFloat()};
    }

    private static String outcome(Collection points, Consumer<Options.QueryPoints> options) {
        try {
            return points.search(options).stream().map(hit -> hit + " " + hit.version()).toList().toString();
        } catch (GrapeException error) { // The option moves the bytes of the JSON.
            return error.status() + " " + error.reason() + " " + error.field() + " "
                    + error.getMessage().replaceAll("byte \\d+", "");
        }
    }

    @Test
    void resultsAndErrorsAreThoseOfJson() {
        try (Database db = Database.inMemory()) {
            for (String name : List.of("numbers", "mixed")) {
                Collection points = db.createCollection(name, o -> o
                        .vectors("", v -> v.size(3).distance(Distance.COSINE))
                        .vectors("other", v -> v.size(3).distance(Distance.EUCLID)));
                for (long i = 0; i < 30; i++) {
                    Object id = name.equals("numbers") ? (Object) i : pick(i, "é" + i, new UUID(1, i));
                    Map<String, ?> payload = Map.of("n", i);
                    points.upsert(o -> o.points(p -> p.id(id).payload(payload)
                            .vector(Map.of("", Vector.of(vector()), "other", Vector.of(vector())))));
                }
            }
            List<Consumer<Options.QueryPoints>> options = List.of(o -> o.limit(3), o -> o.limit(50), o -> o.offset(4),
                    o -> o.using("other"), o -> o.withPayload(false), o -> o.filter(Filter.where("n < 12")),
                    o -> o.filter(Filter.hasId()), o -> o.filter(null), o -> {}, o -> o.limit(0), o -> o.offset(-1),
                    o -> o.using("missing"), o -> o.filter(Filter.where("n <")), o -> o.query(new float[0]),
                    o -> o.query(1, 2), o -> o.query(1, 2, Float.NaN));
            int found = 0;
            for (int round = 0; round < 1000; round++) {
                Collection points = db.collection(pick("numbers", "numbers", "mixed", "mixed", "mixed\ud800", ""));
                float[] query = vector();
                Consumer<Options.QueryPoints> search = o -> o.query(query);
                for (int i = random.nextInt(4); i > 0; i--) {
                    search = search.andThen(options.get(random.nextInt(options.size())));
                }
                String expected = outcome(points, search.andThen(o -> o.withVector(false)));
                assertEquals(expected, outcome(points, search));
                found += expected.startsWith("[Point") ? 1 : 0;
            }
            assertTrue(found > 200, found + " searches had hits");
        }
    }

    @Test
    void aTransactionSeesItsWrites() {
        try (Database db = Database.inMemory(); Transaction transaction = begin(db)) {
            transaction.collection("words").delete(1);
            assertEquals(0, transaction.collection("words").search(new float[] {1}, 1).size());
            assertEquals(1, db.collection("words").search(new float[] {1}, 1).size());
        }
    }

    private static Transaction begin(Database db) {
        db.createCollection("words", 1).upsert(new long[] {1}, new float[][] {{1}}, null);
        return db.transaction();
    }
}
