// Tests the change feed (docs/changes.md).
#include <map>
#include <random>
#include <set>
#include <thread>

#include "storage/directory/directory.h"
#include "storage/record_codec.h"
#include "tests/unit/core/engine/engine_fixture.h"

namespace grape::engine {
namespace {

constexpr storage::ShardKey kFirstShard{1, 0};

void set_feed(TestDatabase& database, uint32_t commits) {
    request::UpdateCollection update;
    update.collection = "c";
    update.change_feed_commits = commits;
    database.ask<reply::WriteReply>(update);
}

struct FeedCommit {
    uint64_t commit = 0;
    std::map<uint64_t, bool> is_deleted;  // by id
    bool vector_deleted = false;
    friend bool operator==(const FeedCommit&, const FeedCommit&) = default;
};
using Feed = std::map<uint64_t, FeedCommit>;  // by version

// Reads all commits from a version on, in pages of `limit` ids.
base::Result<Feed> read_feed(TestDatabase& database, uint64_t from, uint64_t limit = 1000) {
    Feed feed;
    uint64_t next = from;
    for (request::GetChanges request{"c", from, std::nullopt, limit};;) {
        GRAPE_ASSIGN(const reply::Reply reply, database.database().execute({request, {}}));
        const auto& page = std::get<reply::ChangesReply>(reply.body);
        uint64_t ids = 0;
        for (const reply::ChangesReply::Commit& each : page.commits) {
            EXPECT_EQ(each.version, next);
            next += each.complete ? 1 : 0;
            FeedCommit& commit = feed[each.version];
            commit.commit = each.commit;
            commit.vector_deleted = each.vector_deleted;
            for (const auto* list : {&each.upserted, &each.deleted}) {
                ids += list->size();
                for (const payload::PointId& id : *list) {
                    EXPECT_TRUE(
                        commit.is_deleted.emplace(id.as_number(), list == &each.deleted).second);
                }
            }
        }
        EXPECT_LE(ids, limit);
        if (page.commits.empty()) break;
        request.position = page.position;
    }
    EXPECT_EQ(next, from + feed.size());
    return feed;
}

// Returns the versions that have keys in the store of a closed database.
std::set<uint64_t> stored_versions(const std::string& path) {
    std::set<uint64_t> versions;
    change_store(path, [&](storage::Store& store, storage::WriteBatch&) {
        const auto keys = store.iterate(storage::tree_prefix(storage::Tree::feed));
        for (; keys->valid(); keys->next())
            versions.insert(storage::parse_feed_key(keys->key()).value().version);
    });
    return versions;
}

// Sends random writes to a database, and computes its feed.
class FeedModel {
  public:
    FeedModel(TestDatabase& database, uint32_t seed) : database_(database), random_(seed) {}

    uint64_t below(uint64_t end) { return random_() % end; }
    void keep(uint32_t commits) {
        set_feed(database_, kept_ = commits);
        trim();
    }
    // One batch of upserts and deletions. Some batches fail at their end.
    void write() {
        request::BatchUpdate batch;
        std::set<uint64_t> points = points_;
        FeedCommit expected;
        for (uint64_t left = 1 + below(3); left != 0; --left) {
            const uint64_t first = below(40),
                           count = below(8) == 0 ? 1023 + below(3) * 513 : below(9);
            const bool deletes = below(3) == 0;
            batch.operations.push_back(deletes
                                           ? request::PointOperation(deletion("c", first, count))
                                           : pairs("c", first, count));
            for (uint64_t id = first; id < first + count; ++id) {
                if (!deletes) points.insert(id);
                if (!deletes || points.erase(id) != 0) expected.is_deleted[id] = deletes;
            }
        }
        if (below(6) == 0) {
            request::UpsertPoints refused = pairs("c", 99'999, 1);
            refused.points[0].if_version = 1;
            batch.operations.push_back(refused);
            EXPECT_EQ(database_.database().execute({batch, {}}).status().code(),
                      base::Code::conflict);
            return;
        }
        expected.commit = database_.ask<reply::WriteReply>(batch).commit;
        points_ = std::move(points);
        if (!expected.is_deleted.empty()) add(std::move(expected));
    }
    void delete_a_vector() {
        database_.run(
            R"({"create_vector_name":{"collection_name":"c","vector_name":"v","sparse":{}}})");
        add({database_.ask<reply::WriteReply>(request::DeleteVectorName{"c", "v"}).commit,
             {},
             true});
    }
    void compare(TestDatabase& database) {
        const uint64_t first = version_ + 1 - feed_.size();
        const uint64_t from = first + below(feed_.size() + 1);
        const base::Result<Feed> found =
            read_feed(database, from, below(2) == 0 ? 1024 : 7 + below(3000));
        if (kept_ == 0) {
            EXPECT_EQ(found.status().code(), base::Code::invalid);
            return;
        }
        ASSERT_TRUE(found.ok()) << found.status().to_string();
        EXPECT_TRUE(*found == Feed(feed_.lower_bound(from), feed_.end())) << "from " << from;
        for (const uint64_t missing : {first - 1, version_ + 2})
            EXPECT_EQ(read_feed(database, missing).status().code(), base::Code::not_found);
    }
    std::set<uint64_t> versions() const {
        std::set<uint64_t> all;
        for (const auto& [version, commit] : feed_) all.insert(version);
        return all;
    }

  private:
    void add(FeedCommit commit) {
        feed_[++version_] = std::move(commit);
        trim();
    }
    void trim() {
        while (feed_.size() > kept_) feed_.erase(feed_.begin());
    }

    TestDatabase& database_;
    std::mt19937 random_;
    std::set<uint64_t> points_;
    Feed feed_;
    uint64_t version_ = 0;
    uint32_t kept_ = 0;
};

TEST(ChangeFeed, equals_a_model) {
    const TemporaryDirectory directory;
    snapshot::Sizes sizes;
    sizes.batch_bytes = 4096;  // large commits need several batches
    TestDatabase database(directory.path() + "/db", sizes);
    make_pairs_collection(database, "c");
    FeedModel model(database, 21);
    model.keep(5);
    for (int step = 0; step < 600 && !HasFailure(); ++step) {
        SCOPED_TRACE(step);
        const uint64_t choice = model.below(50);
        if (choice < 2)
            model.keep(model.below(4) == 0 ? 0 : 1 + static_cast<uint32_t>(model.below(12)));
        if (choice == 2) model.delete_a_vector();
        if (choice == 3) {
            ASSERT_TRUE(database.close().ok());
            EXPECT_EQ(stored_versions(database.path()), model.versions());
            database.open();
            EXPECT_EQ(database.problems(), "");
        }
        if (choice == 4) {
            backup::BackupOptions options;
            options.path = base::cat(directory.path(), "/copy", step);
            ASSERT_TRUE(database.database().back_up(options).ok());
            TestDatabase copy(options.path.text());
            model.compare(copy);
            EXPECT_EQ(copy.problems(), "");
        }
        model.write();
        model.compare(database);
    }
}

TEST(ChangeFeed, marks_the_database_and_its_backups) {
    const TemporaryDirectory directory;
    TestDatabase database(directory.path() + "/db");
    make_pairs_collection(database, "c");
    for (const uint32_t commits : {0u, 1u}) {
        set_feed(database, commits);
        backup::BackupOptions options;
        options.path = base::cat(directory.path(), "/copy", commits);
        ASSERT_TRUE(database.database().back_up(options).ok());
        for (const std::string& path : {database.path(), options.path.text()})
            EXPECT_EQ(storage::directory::read_identity(path).value().has_feeds, commits != 0);
    }
}

TEST(ChangeFeed, has_the_commits_of_concurrent_writers_and_ends_with_its_collection) {
    const TemporaryDirectory directory;
    TestDatabase database(directory.path() + "/db");
    make_pairs_collection(database, "c");
    for (const uint32_t kept : {1000u, 1u}) {
        set_feed(database, kept);
        std::vector<std::jthread> writers;
        for (uint64_t first = 0; first < 200; first += 25) {
            writers.emplace_back([&database, first] {
                for (uint64_t id = first; id < first + 25; ++id)
                    database.run({pairs("c", id, 1), {}});
            });
        }
        writers.clear();
        if (kept == 1) break;
        std::set<uint64_t> ids;
        const Feed feed = read_feed(database, 1).value();
        for (const auto& [version, commit] : feed) ids.insert(commit.is_deleted.begin()->first);
        EXPECT_EQ(ids.size(), 200u);
    }
    database.run({pairs("c", 0, 1), {}});
    ASSERT_TRUE(database.close().ok());
    EXPECT_EQ(stored_versions(database.path()), std::set<uint64_t>{401});
    database.open();
    database.run({request::DeleteCollection{"c"}, {}});
    database.run({request::Optimize{}, {}});
    ASSERT_TRUE(database.close().ok());
    EXPECT_TRUE(stored_versions(database.path()).empty());
}

TEST(ChangeFeed, has_a_transaction_as_one_commit) {
    TestDatabase database;
    make_pairs_collection(database, "c");
    set_feed(database, 10);
    request::Request request{request::BeginTransaction{}, {}};
    request.transaction = database.ask<reply::TransactionReply>(request.body).transaction;
    for (const uint64_t id : {1u, 2u}) {
        request.body = pairs("c", id, 1);
        database.run(request);
    }
    EXPECT_TRUE(read_feed(database, 1).value().empty());
    request.body = request::CommitTransaction{};
    database.run(request);
    EXPECT_TRUE(read_feed(database, 1).value() == (Feed{{1, {3, {{1, false}, {2, false}}}}}));
}

TEST(ChangeFeed, recovery_deletes_the_parts_of_an_unfinished_commit) {
    const TemporaryDirectory directory;
    TestDatabase database(directory.path() + "/db");
    make_pairs_collection(database, "c");
    set_feed(database, 10);
    database.run({pairs("c", 0, 3000), {}});
    ASSERT_TRUE(database.close().ok());
    change_store(database.path(), [](storage::Store& store, storage::WriteBatch& batch) {
        batch.put(storage::undo_key(), storage::encode(storage::UndoRecord{4, {{kFirstShard, 2}}}));
        const std::string part = store.get(storage::feed_key(kFirstShard, 1, 0)).value().value();
        for (const uint32_t number : {0u, 1u})
            batch.put(storage::feed_key(kFirstShard, 2, number), part);
    });
    database.open();
    database.run({pairs("c", 0, 1), {}});
    EXPECT_EQ(database.problems(), "");
    EXPECT_EQ(read_feed(database, 1).value().size(), 2u);
}

TEST(ChangeFeed, verify_finds_damage) {
    const TemporaryDirectory directory;
    TestDatabase database(directory.path() + "/db");
    make_pairs_collection(database, "c");
    set_feed(database, 10);
    database.run({pairs("c", 0, 3000), {}});
    for (const bool is_missing : {false, true}) {
        ASSERT_TRUE(database.close().ok());
        change_store(database.path(), [&](storage::Store&, storage::WriteBatch& batch) {
            const std::string key = storage::feed_key(kFirstShard, 1, 1);
            is_missing ? batch.remove(key) : batch.put(key, "damaged value");
        });
        database.open();
        EXPECT_NE(database.problems().find("change feed"), std::string::npos);
        EXPECT_FALSE(read_feed(database, 1).ok());
    }
}

}  // namespace
}  // namespace grape::engine
