// The usual requests for one collection. Database.request() has all others.

/// A collection whose payloads have the type `Payload`, such as a struct or `[String: JSON]`. Each write is one
/// commit. A stored payload that does not fit the type throws a `DecodingError`.
public struct PointCollection<Payload: Codable & Sendable>: Sendable {
    public let database: Database
    public let name: String

    /// Inserts points, or replaces those with the same ids.
    public func upsert(_ points: [Point<Payload>]) async throws {
        let batch = Upsert.Batch(
            ids: points.map(\.id), vectors: points.isEmpty ? [] : ["blob": 0], payloads: points.map(\.payload))
        let request = ["upsert_points": Upsert(collection_name: name, batch: batch)]
        _ = try await database.request(request, vectors: points.map(\.vector), as: Ignored.self)
    }

    /// Returns the nearest points, nearest first.
    public func search(_ vector: [Float], limit: Int = 10, filter: Filter? = nil) async throws -> [Hit<Payload>] {
        try await query(["query": ["blob": 0], "limit": limit.json], vectors: [vector], filter: filter)
    }

    /// Any search, with the members of `query_points` in docs/requests.md. `["blob": 0, "row": 1]` stands for
    /// `vectors[1]`.
    public func query(_ members: [String: JSON], vectors: [[Float]] = [], filter: Filter? = nil) async throws
        -> [Hit<Payload>]
    {
        let all = members.merging(["with_payload": true]) { given, _ in given }
        return try await send("query_points", all, filter: filter, vectors: vectors, as: Hits.self).points
    }

    /// Returns the points that exist, in the order of `ids`.
    public func get(_ ids: [PointID]) async throws -> [Point<Payload>] {
        try await send("get_points", ["ids": .array(ids.map(\.json)), "with_vector": [""]], as: [Point<Payload>].self)
    }

    /// Returns points in the order of their ids. `start` is `next` of the page before.
    public func scroll(from start: PointID? = nil, limit: Int = 100, filter: Filter? = nil) async throws
        -> Page<Payload>
    {
        let members: [String: JSON] = ["offset": start?.json ?? .null, "limit": limit.json, "with_vector": [""]]
        return try await send("scroll_points", members, filter: filter, as: Page<Payload>.self)
    }

    public func count(filter: Filter? = nil) async throws -> Int {
        try await send("count_points", [:], filter: filter, as: Count.self).count
    }

    /// Ids that do not exist are ignored.
    public func delete(_ ids: [PointID]) async throws {
        _ = try await send("delete_points", ["points": .array(ids.map(\.json))], as: Ignored.self)
    }

    /// Refuses filters that always match, except `Filter.all`.
    public func delete(filter: Filter) async throws {
        _ = try await send("delete_points", [:], filter: filter, as: Ignored.self)
    }

    /// Makes filters on a field faster. docs/filters.md lists the types, such as `keyword`, `integer` and `text`.
    public func createIndex(_ field: String, type: String) async throws {
        _ = try await send("create_field_index", ["field_name": field.json, "field_schema": type.json], as: Ignored.self)
    }

    /// Returns the settings and the state of the collection.
    public func info() async throws -> JSON {
        try await send("get_collection", [:], as: JSON.self)
    }

    private func send<Reply: Decodable>(
        _ operation: String, _ members: [String: JSON], filter: Filter? = nil, vectors: [[Float]] = [],
        as reply: Reply.Type
    ) async throws -> Reply {
        var body = members
        body["collection_name"] = name.json
        if let filter {
            body["filter"] = body["filter"].map { (Filter(json: $0) && filter).json } ?? filter.json
        }
        let request: [String: JSON] = [operation: .object(body)]
        return try await database.request(request, vectors: vectors, as: reply)
    }

    private struct Upsert: Encodable {
        struct Batch: Encodable {
            let ids: [PointID]
            let vectors: JSON
            let payloads: [Payload]
        }
        let collection_name: String
        let batch: Batch
    }

    private struct Hits: Decodable { let points: [Hit<Payload>] }
    private struct Count: Decodable { let count: Int }
    private struct Ignored: Decodable { init(from decoder: any Decoder) {} }
}
