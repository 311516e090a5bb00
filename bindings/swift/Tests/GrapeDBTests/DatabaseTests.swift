import Foundation
import GrapeDB
import XCTest

final class DatabaseTests: XCTestCase {
    func testDataSurvivesClosingAndIsInABackup() async throws {
        let folder = newFolder(), copy = newFolder()
        expect(await failure { try await Database.open(folder, OpenOptions(create: false)) }?.status, .notFound)
        let database = try await Database.open(folder, OpenOptions(lowPriority: true, durability: .none))
        let trees = try await someTrees(in: database)
        expect(FileManager.default.fileExists(atPath: folder.appendingPathComponent("GRAPE").path), true)
        expect(await failure { try await Database.open(folder) }?.status, .busy)
        try await database.flush()
        try await database.backup(to: copy)
        try await database.close()
        try await database.close()
        expect(await failure { try await trees.count() }?.status, .closed)
        for each in [folder, copy] {
            let again = try await Database.open(each, OpenOptions(readOnly: true))
            expect(try await again.collection("trees", of: Tree.self).count(), 3)
            expect(await failure { try await again.deleteCollection("trees") }?.status, .readOnly)
        }
    }

    func testOptionsReachTheLibrary() async throws {
        let folder = newFolder()
        let database = try await Database.open(folder, OpenOptions(durability: .none, key: "passphrase:a"))
        _ = try await someTrees(in: database)
        expect(try await database.request(["delete_points": ["collection_name": "trees", "points": [1]]])["durability"], "none")
        try await database.close()
        expect(await failure { try await Database.open(folder) }?.status, .key)
        expect(await failure { try await Database.open(folder, OpenOptions(key: "passphrase:a\0b")) }?.field, "key")
        let small = await failure { try await Database.inMemory(OpenOptions(memoryBytesMax: 1)) }
        expect(small?.message.contains("memory_bytes_max"), true)
        expect(await failure { try await Database.open(URL(string: "mailto:a")!) }?.field, "directory")
    }

    func testAnArchiveGetsTheChanges() async throws {
        let archive = newFolder()
        var options = OpenOptions()
        options.archive = archive.path
        let database = try await Database.open(newFolder(), options)
        _ = try await someTrees(in: database)
        try await database.close()
        expect(try await Database.open(archive).collections(), ["trees"])
    }

    func testTheLastReferenceClosesTheDatabase() async throws {
        let folder = newFolder()
        _ = try await someTrees(in: Database.open(folder))
        expect(try await Database.open(folder).collections(), ["trees"])
    }

    func testCollections() async throws {
        let database = try await Database.inMemory()
        try await database.createCollection("a", of: Tree.self, dimensions: 2, settings: ["ttl_field": "planted"])
        expect(await failure { try await database.createCollection("a", of: Tree.self, dimensions: 2) }?.status, .exists)
        let trees = try await database.createCollection("a", of: Tree.self, dimensions: 2, ifNotExists: true)
        try await trees.upsert([
            Point(id: 1, vector: [1, 0], payload: Tree(name: "expired", planted: Date() - 60)),
            Point(id: 2, vector: [1, 0], payload: Tree(name: "alive", planted: Date() + 3600)),
        ])
        expect(try await trees.scroll().points.map(\.id), [2])
        expect(try await database.deleteCollection("a"), true)
        expect(try await database.deleteCollection("a"), false)
    }

    func testAnAppCanPauseReleaseMemoryAndContinue() async throws {
        let database = try await Database.open(newFolder(), OpenOptions(memoryBytesMax: 32 << 20))
        let trees = try await someTrees(in: database)
        try await database.pauseBackground()
        let before = try await database.request(["database_info": [:]])
        expect(before["background"]["paused"], true)
        expect(before["log_bytes"] != 0, true)
        try await database.releaseMemory()
        expect(try await database.request(["database_info": [:]])["log_bytes"], 0)
        expect(try await trees.search([1, 0], limit: 1).map(\.id), [1])
        try await database.resumeBackground()
        expect(try await database.request(["database_info": [:]])["background"]["paused"], false)
        expect(try await database.health()["checks"]["store"]["level"], "healthy")
    }

    func testManyTasksAtOnce() async throws {
        let trees = try await someTrees()
        try await withThrowingTaskGroup(of: Void.self) { tasks in
            for number in 100..<1100 as Range<UInt64> {
                tasks.addTask {
                    let point = Point(id: .number(number), vector: [Float(number), 1], payload: Tree(name: "\(number)"))
                    try await trees.upsert([point])
                    expect(try await trees.get([point.id]), [point])
                }
            }
            try await tasks.waitForAll()
        }
        expect(try await trees.count(), 1003)
    }
}
