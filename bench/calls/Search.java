// Measures searches in Java, for run.sh.
import io.github.grapedb.Collection;
import io.github.grapedb.Database;

class Search {
    static final int ROUNDS = 40, CALLS = 5000;

    public static void main(String[] args) {
        try (Database db = Database.open("calls.grape")) {
            Collection points = db.collection("points");
            float[] query = new float[128];
            query[0] = 1;
            long best = Long.MAX_VALUE;
            for (int round = 0; round < ROUNDS; round++) {
                long start = System.nanoTime();
                for (int call = 0; call < CALLS; call++) {
                    points.search(o -> o.query(query).limit(10).withPayload(false));
                }
                best = Math.min(best, System.nanoTime() - start);
            }
            System.out.println(best / 1e3 / CALLS);
        }
    }
}
