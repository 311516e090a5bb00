// An open database. All types of the package are safe to use from any task.
import CGrape
import Foundation

/// The options of `Database.open()`; grape.h explains them.
public struct OpenOptions: Sendable {
    /// When a write is on disk: before the call returns, some milliseconds later, or when the system writes it.
    public enum Durability: Int32, Sendable { case full = 1, group, none }

    /// Whether a missing database is created.
    public var create: Bool
    /// Writes nothing, so the database can be in the bundle of an app.
    public var readOnly: Bool
    /// Background work gives way to other threads.
    public var lowPriority: Bool
    public var durability: Durability
    /// At least 16 MiB; 0: no limit. Mapped files do not count.
    public var memoryBytesMax: UInt64
    /// The threads that build an index for `optimize()`; 0: one for each core.
    public var buildThreadsMax: UInt64
    /// See docs/encryption.md.
    public var key: String?
    /// The address of a continuous backup; see docs/archive.md.
    public var archive: String?

    public init(
        create: Bool = true, readOnly: Bool = false, lowPriority: Bool = false, durability: Durability = .full,
        memoryBytesMax: UInt64 = 0, buildThreadsMax: UInt64 = 0, key: String? = nil
    ) {
        (self.create, self.readOnly, self.lowPriority, self.durability) = (create, readOnly, lowPriority, durability)
        (self.memoryBytesMax, self.buildThreadsMax, self.key) = (memoryBytesMax, buildThreadsMax, key)
    }
}

/// A database. Cancelling a task stops its call, which then throws a `CancellationError` and has changed nothing. A
/// write that is too far along completes and returns normally.
public final class Database: Sendable {
    private let handle: Handle

    private init(_ handle: Handle) { self.handle = handle }

    /// Blocks until the database is closed. `close()` does not, and reports failures.
    deinit { grape_close(handle.pointer, nil) }

    /// The version of the library.
    public static var version: String { String(cString: grape_version()) }

    /// Opens the database in a directory, and creates it if necessary. This cannot be cancelled.
    public static func open(_ directory: URL, _ options: OpenOptions = OpenOptions()) async throws -> Database {
        try await open(path(of: directory), flags: 0, options)
    }

    /// Opens a database without files.
    public static func inMemory(_ options: OpenOptions = OpenOptions()) async throws -> Database {
        try await open(nil, flags: GRAPE_OPEN_IN_MEMORY, options)
    }

    private static func path(of directory: URL) throws -> String {
        guard directory.isFileURL else { throw GrapeError(invalid: "directory", "expected a file URL") }
        return directory.absoluteURL.path(percentEncoded: false)
    }

    private static func open(_ path: String?, flags: Int, _ given: OpenOptions) async throws -> Database {
        try await onOtherThread {
            var options = grape_open_options()
            grape_open_options_init(&options, UInt32(MemoryLayout<grape_open_options>.size))
            options.api_version = UInt32(GRAPE_VERSION_MAJOR << 16 | GRAPE_VERSION_MINOR)
            options.flags = UInt64(flags)
            if !given.create { options.flags |= UInt64(GRAPE_OPEN_MUST_EXIST) }
            if given.readOnly { options.flags |= UInt64(GRAPE_OPEN_READ_ONLY) }
            if given.lowPriority { options.flags |= UInt64(GRAPE_OPEN_LOW_PRIORITY) }
            options.durability = given.durability.rawValue
            options.memory_bytes_max = given.memoryBytesMax
            options.build_threads_max = given.buildThreadsMax
            var pointer: OpaquePointer?
            try withCText(given.key, named: "key") { key in
                options.key = key
                try withCText(given.archive, named: "archive") { archive in
                    options.archive = archive
                    try withCText(path, named: "directory") { path in try check { grape_open(path, &options, &pointer, $0) } }
                }
            }
            return Database(Handle(pointer: pointer))
        }
    }

    /// Ends running reads, waits for writes, and releases the directory, also in a cancelled task. A second call
    /// does nothing.
    public func close() async throws {
        do {
            try await onOtherThread { try check { grape_close(self.handle.pointer, $0) } }
        } catch let error as GrapeError where error.status == .closed {}
    }

    // MARK: Collections

    /// Returns a collection by its name or alias, without checking that it exists.
    public func collection<Payload>(_ name: String, of payload: Payload.Type) -> PointCollection<Payload> {
        PointCollection(database: self, name: name)
    }

    /// Creates a collection with one unnamed vector. `settings` are further members of `create_collection` in
    /// docs/requests.md, such as `["ttl_field": "expires"]`.
    @discardableResult
    public func createCollection<Payload>(
        _ name: String, of payload: Payload.Type, dimensions: Int, distance: Distance = .cosine,
        ifNotExists: Bool = false, settings: [String: JSON] = [:]
    ) async throws -> PointCollection<Payload> {
        let members: [String: JSON] = [
            "collection_name": name.json, "if_not_exists": ifNotExists.json,
            "vectors": ["size": dimensions.json, "distance": distance.rawValue.json],
        ]
        try await request(["create_collection": .object(members.merging(settings) { $1 })])
        return collection(name, of: payload)
    }

    /// Returns false if there was no such collection.
    @discardableResult
    public func deleteCollection(_ name: String) async throws -> Bool {
        try await request(["delete_collection": ["collection_name": name.json]]) == true
    }

    /// Returns the names of all collections.
    public func collections() async throws -> [String] {
        struct Named: Decodable { let name: String }
        struct Reply: Decodable { let collections: [Named] }
        return try await request(["get_collections": [:]] as JSON, as: Reply.self).collections.map(\.name)
    }

    // MARK: Any request

    /// Sends a request of docs/requests.md, and returns its `result`.
    @discardableResult
    public func request(_ request: JSON, vectors: [[Float]] = []) async throws -> JSON {
        try await self.request(request, vectors: vectors, as: JSON.self)
    }

    /// The same with types of your own. `vectors` are the rows of the blob 0.
    public func request<Reply: Decodable>(_ request: some Encodable, vectors: [[Float]] = [], as reply: Reply.Type)
        async throws -> Reply
    {
        defer { withExtendedLifetime(self) {} }
        let answer = try await Submission(handle, vectors: vectors).run(Coding.encode(request))
        return try Coding.decode(Envelope<Reply>.self, from: answer).result
    }

    private struct Envelope<Reply: Decodable>: Decodable { let result: Reply }

    // MARK: Upkeep

    /// Stops background work until `resumeBackground()`, and returns when none is running.
    public func pauseBackground() async throws { try await request(["pause_background": [:]]) }

    public func resumeBackground() async throws { try await request(["resume_background": [:]]) }

    /// Builds the indexes and frees the space of deleted points now.
    public func optimize() async throws { try await request(["optimize": [:]]) }

    /// Makes all writes so far durable.
    public func flush() async throws {
        try await stoppable { try check { grape_flush(self.handle.pointer, $0) } }
    }

    /// Moves recent writes to their files and empties caches. Later calls are slower for a while.
    public func releaseMemory() async throws {
        try await stoppable { try check { grape_release_memory(self.handle.pointer, $0) } }
    }

    /// Copies the database to a new directory, while other calls continue.
    public func backup(to directory: URL) async throws {
        try await stoppable {
            try withCText(Self.path(of: directory), named: "directory") { path in
                try check { grape_backup(self.handle.pointer, path, nil, $0) }
            }
        }
    }

    /// Returns the report that docs/reliability.md describes.
    public func health() async throws -> JSON {
        try await stoppable {
            var report = grape_buffer()
            defer { grape_buffer_release(&report) }
            try check { grape_health(self.handle.pointer, nil, &report, $0) }
            return try Coding.decode(JSON.self, from: Data(report))
        }
    }
}
