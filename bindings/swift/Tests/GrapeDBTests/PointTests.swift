import Foundation
import GrapeDB
import XCTest

final class PointTests: XCTestCase {
    func testSearchReturnsTypedPayloadsNearestFirst() async throws {
        let hits = try await someTrees().search([0, 2], limit: 2)
        expect(hits.map(\.id), [2, 3])
        expect(hits.map(\.score), [2, 1])
        expect(hits.map(\.payload.name), ["elm", "old ash"])
    }

    func testIdsTextsAndDatesComeBackUnchanged() async throws {
        let trees = try await someTrees()
        let ids: [PointID] = [.number(.max), .uuid(UUID()), "7", "a/\"b\" 🍇"]
        let dates = [Date(timeIntervalSinceReferenceDate: 0.000125), Date(timeIntervalSince1970: -0.25), .distantFuture, nil]
        let points = zip(ids, dates).map {
            Point(id: $0, vector: [0.1, -3e-20], payload: Tree(name: "\"},\\\n\0🍇", height: .min, planted: $1))
        }
        try await trees.upsert(points)
        expect(try await trees.get(ids + [99]), points)
    }

    func testUntypedPayloadsKeepTheirValues() async throws {
        let things = try await Database.inMemory().createCollection("things", of: Anything.self, dimensions: 1)
        let payload: Anything = ["a": [1, 0.5, 1e300, true, .null, "1"], "b": ["c": .unsigned(.max), "d": .int(.max)]]
        try await things.upsert([Point(id: 1, vector: [1], payload: payload), Point(id: 2, vector: [1], payload: [:])])
        try await things.database.request(["upsert_points": ["collection_name": "things", "points": [["id": 3]]]])
        let points = try await things.get([1, 2, 3])
        expect(points.map(\.payload), [payload, [:], [:]])
        expect(points.map(\.vector), [[1], [1], []])
    }

    func testDatesOfOtherProgramsAreRead() async throws {
        let trees = try await someTrees()
        let raw = trees.database.collection("trees", of: Anything.self)
        for (text, seconds) in [("1970-01-01T01:00:01+01:00", 1), ("1970-01-01T00:00:01.5Z", 1.5), ("soon", nil)] {
            try await raw.upsert([Point(id: 1, vector: [1, 0], payload: ["name": "oak", "planted": text.json])])
            expect(try? await trees.get([1])[0].payload.planted?.timeIntervalSince1970, seconds)
        }
    }

    func testFilters() async throws {
        let trees = try await someTrees()
        let name = Field("name"), height = Field("height"), day = Date(timeIntervalSince1970: 86400)
        let cases: [(Filter, [PointID])] = [
            (name == "oak", [1]), (name != "oak", [2, 3]), (name == "oak\" or name = \"elm", []),
            (height > 20, [1]), (height >= 20, [1, 2]), (height < 35, [2]), (height <= 35.0, [1, 2]),
            (Field("share") == Float(0.1), [1]), (Field("planted") == day, [1]), (Field("planted") > day, [2]),
            (name.isIn(["elm", "yew"]), [2]), (name.isIn([String]()), []), (name.text("ash"), [3]),
            (name.hasPrefix("o") && !height.isEmpty, [1]), (height.isEmpty || .hasID([2]), [2, 3]),
            (.all || name == "oak", [1, 2, 3]), (!.all, []),
            ((21...100).reduce(name == "elm") { $0 || height == $1 }, [1, 2]),
        ]
        for (number, (filter, ids)) in cases.enumerated() {
            let found = try await trees.scroll(filter: filter).points.map(\.id)
            XCTAssertEqual(found, ids, "case \(number)")
        }
    }

    func testPagesAndDeletions() async throws {
        let trees = try await someTrees()
        let first = try await trees.scroll(limit: 2)
        let second = try await trees.scroll(from: first.next, limit: 2)
        expect((first.points + second.points).map(\.id), [1, 2, 3])
        expect(second.next, nil)
        try await trees.upsert([])
        try await trees.delete([])
        try await trees.delete([1, 99])
        try await trees.delete(filter: Field("name") == "elm")
        expect(await failure { try await trees.delete(filter: Filter(json: ["must_not": []])) }?.reason, "filter_matches_all")
        expect(try await trees.count(), 1)
        try await trees.delete(filter: .all)
        expect(try await trees.count(), 0)
    }

    func testHybridSearchAndTwoFilters() async throws {
        let trees = try await someTrees()
        try await trees.createIndex("name", type: "text")
        let both: JSON = [["query": ["blob": 0], "limit": 1], ["query": ["text": "ash"], "using": "name"]]
        let hits = try await trees.query(["prefetch": both, "query": ["fusion": "rrf"]], vectors: [[1, 0]])
        expect(Set(hits.map(\.id)), [1, 3])
        expect(try await trees.query(["filter": "height > 1"], filter: Field("name") != "oak").map(\.id), [2])
    }

    func testErrorsNameTheirCause() async throws {
        let trees = try await someTrees()
        let oak = Tree(name: "oak")
        let wrong = await failure { try await trees.search([1, 2, 3]) }
        expect(wrong?.status, .invalid)
        expect(wrong?.reason, "wrong_dimension")
        expect(await failure { try await trees.search([1, 2], limit: -1) }?.field, "limit")
        expect(await failure { try await trees.search([]) }?.reason, "empty_vector")
        expect(await failure { try await trees.search([1, .nan]) }?.message.contains("NaN"), true)
        let uneven = [Point(id: 8, vector: [1, 2], payload: oak), Point(id: 9, vector: [1], payload: oak)]
        expect(await failure { try await trees.upsert(uneven) }?.field, "vectors[1]")
        expect(await failure { try await trees.database.collection("birds", of: Tree.self).count() }?.status, .notFound)
        let numbers = trees.database.collection("trees", of: Int.self)
        expect(await failure { try await numbers.upsert([Point(id: 8, vector: [1, 2], payload: 5)]) }?.status, .invalid)
        expect(await failure(DecodingError.self) { try await numbers.get([1]) } != nil, true)
        expect(try await trees.count(), 3)
    }
}
