package io.github.grapedb;

import java.nio.file.Path;
import java.nio.file.Paths;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** An open database.
 *
 *  <pre>{@code
 *  try (Database db = Database.open("words.grape")) {
 *      Collection words = db.createCollection("words", 3, o -> o.ifNotExists(true));
 *  }
 *  }</pre>
 *
 *  <p>Any number of threads can use a database at the same time. Methods throw a {@link GrapeException}.
 *  Many take a function that sets {@link Options}. The database is closed by {@link #close}, or by the
 *  garbage collector when it and its collections are no longer used. Acknowledged writes are also safe
 *  without this.
 *
 *  <p>Messages of the library go to the {@link System.Logger} {@code io.github.grapedb}; on Android, to
 *  {@code java.util.logging}. */
public final class Database implements AutoCloseable {
    private final Session session;

    Database(Session session) {
        this.session = session;
    }

    // --- collections ---

    /** Creates a collection for vectors with {@code dim} dimensions, which are compared by their cosine
     *  similarity. */
    public Collection createCollection(String name, int dim) {
        return createCollection(name, dim, o -> {});
    }

    /** Creates a collection for vectors with {@code dim} dimensions. With {@code o.ifNotExists(true)}, it may
     *  exist already. */
    public Collection createCollection(String name, int dim, Consumer<Options.CreateCollection> options) {
        return createCollection(name, o -> options.accept(o.vectors(v -> v.size(dim).distance(Distance.COSINE))));
    }

    /** Creates a collection for points with several vectors, or with other settings:
     *  {@code o.vectors("image", v -> v.size(512).distance(Distance.DOT))}. */
    public Collection createCollection(String name, Consumer<Options.CreateCollection> options) {
        return session.send(Message.with(new Options.CreateCollection(), options).collectionName(name),
                result -> collection(name));
    }

    /** Returns the collection with this name or alias. Does not check whether it exists: the first call of
     *  its methods does. */
    public Collection collection(String name) {
        return new Collection(session, name);
    }

    /** Returns the names of all collections. */
    public List<String> collections() {
        return session.send(new Options.GetCollections(), Replies::names);
    }

    /** Returns whether a collection or an alias has this name. */
    public boolean collectionExists(String name) {
        return session.send(new Options.CollectionExists().collectionName(name),
                Replies.member("exists", Boolean.class));
    }

    /** Deletes a collection with its points and aliases. Returns false if it did not exist. */
    public boolean deleteCollection(String name) {
        return deleteCollection(name, o -> {});
    }

    /** Deletes a collection with its points and aliases. Returns false if it did not exist. */
    public boolean deleteCollection(String name, Consumer<Options.DeleteCollection> options) {
        return session.send(Message.with(new Options.DeleteCollection(), options).collectionName(name),
                Replies::flag);
    }

    /** Gives a collection another name. Its aliases stay with it. */
    public void renameCollection(String name, String newName) {
        renameCollection(name, o -> o.newName(newName));
    }

    /** Gives a collection another name. Its aliases stay with it. */
    public void renameCollection(String name, Consumer<Options.RenameCollection> options) {
        session.send(Message.with(new Options.RenameCollection(), options).collectionName(name), Replies::nothing);
    }

    /** Makes an independent copy of a collection, which has its indexes and shares its files. */
    public void copyCollection(String name, String newName) {
        copyCollection(name, o -> o.newName(newName));
    }

    /** Makes an independent copy of a collection, which has its indexes and shares its files. */
    public void copyCollection(String name, Consumer<Options.CopyCollection> options) {
        session.send(Message.with(new Options.CopyCollection(), options).collectionName(name), Replies::nothing);
    }

    // --- aliases ---

    /** Returns the collection of each alias. */
    public Map<String, String> aliases() {
        return aliases(o -> {});
    }

    /** Returns the aliases of one collection: {@code o.collectionName(name)}. */
    public Map<String, String> aliases(Consumer<Options.GetAliases> options) {
        return session.send(Message.with(new Options.GetAliases(), options), Replies::aliases);
    }

    /** Applies changes of aliases, all or none. */
    public void updateAliases(AliasAction... actions) {
        updateAliases(o -> o.actions(actions));
    }

    /** Applies changes of aliases, all or none. */
    public void updateAliases(Consumer<Options.UpdateAliases> options) {
        session.send(Message.with(new Options.UpdateAliases(), options), Replies::nothing);
    }

    // --- several requests together ---

    /** Applies several writes in one request, all or none. */
    public Written batchUpdate(PointOperation... operations) {
        return batchUpdate(o -> o.operations(operations));
    }

    /** Applies several writes in one request, all or none. */
    public Written batchUpdate(Consumer<Options.BatchUpdate> options) {
        return session.send(Message.with(new Options.BatchUpdate(), options), Replies::written);
    }

    /** Begins a transaction, which combines several reads and writes. */
    public Transaction transaction() {
        return transaction(o -> {});
    }

    /** Begins a transaction, for example a read-only one. */
    public Transaction transaction(Consumer<Options.BeginTransaction> options) {
        return session.send(Message.with(new Options.BeginTransaction(), options), result ->
                new Transaction(session.in(result)));
    }

    /** Runs any request in its JSON form, which docs/requests.md describes. Returns the {@code result}. */
    public Object request(Map<String, ?> request) {
        return session.send(new Request(request), result -> result);
    }

    // --- the whole database ---

    /** Returns the version, the health and the counters of the database. */
    public Map<String, Object> info() {
        return session.send(new Options.DatabaseInfo(), Replies::map);
    }

    /** Checks the store, background work, memory and the disk. It reads no data, so it can be called often.
     *  {@code level} is the worst level of the {@code checks}: "healthy", "warning" or "critical".
     *  docs/reliability.md describes the report. */
    public Map<String, Object> health() {
        return session.read(Connection::health);
    }

    /** Gives memory back to the system. Later calls are slower for a while. */
    public void releaseMemory() {
        session.read(Connection::releaseMemory);
    }

    /** Makes all commits durable, and moves vectors from memory to files. */
    public void flush() {
        session.send(new Options.Flush(), Replies::nothing);
    }

    /** Flushes, compacts files, and builds the graphs for approximate searches in all collections. Otherwise
     *  this happens in the background. */
    public void optimize() {
        session.send(new Options.Optimize(), Replies::nothing);
    }

    /** Removes the payloads and vectors that were deleted or replaced so far from all files, or fails, for
     *  example while an older transaction is open. */
    public void eraseDeleted() {
        session.send(new Options.EraseDeleted(), Replies::nothing);
    }

    /** Stops background work until {@link #resumeBackground}. */
    public void pauseBackground() {
        session.send(new Options.PauseBackground(), Replies::nothing);
    }

    /** Resumes background work. */
    public void resumeBackground() {
        session.send(new Options.ResumeBackground(), Replies::nothing);
    }

    /** Checks all data for damage. The list {@code problems} is empty if the database is intact. */
    public Map<String, Object> verify() {
        return session.send(new Options.VerifyDatabase(), Replies::map);
    }

    // --- only synchronous ---

    /** Opens the database in a directory, and creates it if necessary. A URL connects to a server or a cluster. */
    public static Database open(String path) {
        return open(path, o -> {});
    }

    /** Opens the database in a directory, or at a URL. */
    public static Database open(String path, Consumer<OpenOptions> options) {
        OpenOptions chosen = new OpenOptions();
        options.accept(chosen);
        boolean isUrl = path.matches("(?is)https?://.*");
        return new Database(chosen.open(isUrl ? path : Paths.get(path).toString()));
    }

    /** Opens the database in a directory of the default file system, and creates it if necessary. */
    public static Database open(Path path) {
        return open(path, o -> {});
    }

    /** Opens the database in a directory of the default file system. */
    public static Database open(Path path, Consumer<OpenOptions> options) {
        return open(path.toFile().getPath(), options);
    }

    /** Creates a database without files. */
    public static Database inMemory() {
        return inMemory(o -> {});
    }

    /** Creates a database without files. */
    public static Database inMemory(Consumer<OpenOptions> options) {
        OpenOptions chosen = new OpenOptions();
        options.accept(chosen);
        return new Database(chosen.open(null));
    }

    /** Returns the same database, with methods that return a {@code CompletableFuture}. Threads of the
     *  library execute their requests. {@code cancel()} and {@code orTimeout()} end a request, but a write
     *  that is too far along completes. */
    public AsyncDatabase async() {
        return new AsyncDatabase(session);
    }

    /** Registers the function that turns texts into vectors for a model. Then a text can take the place of a
     *  vector: {@code Vector.text("elm tree", "letters")}.
     *
     *  <p>A collection remembers the model of the first text, and refuses texts for others. If the function
     *  throws an exception, the request fails with this cause, and nothing is written. It should not refer
     *  to the database, which would then never be closed by the garbage collector.
     *
     *  @param embedder  null removes the registered embedder */
    public void registerEmbedder(String model, Embedder embedder) {
        session.connection().registerEmbedder(model, embedder);
    }

    /** Copies the database to a new directory. Other threads can read and write meanwhile. */
    public void backup(String path) {
        backup(path, null, (done, total) -> {});
    }

    /** Copies the database to a new directory of the default file system. */
    public void backup(Path path) {
        backup(path.toFile().getPath());
    }

    /** Copies the database to a new directory.
     *
     *  @param collection  copies only this collection; null: all
     *  @param progress    if it throws an exception, the backup is cancelled and nothing is left at
     *                     {@code path} */
    public void backup(String path, String collection, Progress progress) {
        backup(path, collection, null, progress);
    }

    /** Like {@link #backup(String, String, Progress)}, and encrypts the copy.
     *
     *  @param key  see {@link OpenOptions#key}; null: the key of the database, if it has one */
    public void backup(String path, String collection, String key, Progress progress) {
        session.connection().backup(path, collection, key, progress);
    }

    /** Copies all collections of a backup, a snapshot file or an archive into this database. */
    public Restored restore(String source) {
        return restore(source, o -> {});
    }

    /** Copies collections of a backup, a snapshot file or an archive into this database.
     *
     *  @param source  a path as for {@code open()}, such as {@code "s3://backups/shop?at=-10m"} */
    public Restored restore(String source, Consumer<RestoreOptions> options) {
        return session.connection().restore(source, Message.with(new RestoreOptions(), options));
    }

    /** Answers a request of Qdrant's REST API, without a server. docs/rest.md describes the routes.
     *
     *  @param method  such as {@code "POST"}
     *  @param path    the path of the URL with its percent escapes, such as {@code "/collections/words"}
     *  @param query   the part of the URL after the question mark, or ""
     *  @param body    JSON, or "" */
    public HttpResponse rest(String method, String path, String query, String body) {
        return session.connection().rest(method, path, query, body);
    }

    /** Closes the database after waiting for running calls of other threads. Later calls fail with
     *  {@code CLOSED}, except {@code close()}. Calling it from an embedder or a progress function can
     *  deadlock. */
    @Override
    public void close() {
        session.connection().close();
    }
}
