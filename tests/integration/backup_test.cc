// Makes backups while several threads write to two collections, and other requests create indexes,
// flush and optimize. Each write is recorded with its commit. A copy must contain exactly the
// writes up to its last commit, and pass `verify`.
//
// GRAPE_BACKUPS sets the number of backups, GRAPE_SEED the seed.
#include <gtest/gtest.h>

#include <atomic>
#include <map>
#include <thread>

#include "tests/integration/transactions/session.h"
#include "tests/support/temporary_directory.h"
#include "tests/support/wait_until.h"

namespace grape {
namespace {

constexpr uint64_t kWriters = 3;
constexpr uint64_t kIds = 400;  // for each writer

// Each write has a number. A point contains the number of the last write that changed its payload,
// and of the last one that changed its vector.
struct Point {
    uint64_t payload = 0;
    uint64_t vector = 0;  // 0: none
    friend bool operator==(const Point&, const Point&) = default;
};
using Contents = std::map<std::pair<std::string, uint64_t>, Point>;  // by collection and id

enum class Kind : uint8_t { upsert, remove, set_payload, remove_vectors };
struct Change {
    Kind kind = Kind::upsert;
    std::string collection;
    uint64_t first = 0, count = 0;  // ids

    std::string json(uint64_t number) const {
        std::string list;
        for (uint64_t id = first; id < first + count; ++id) {
            list += list.empty() ? "" : ",";
            list += kind == Kind::upsert ? base::cat(R"({"id":)", id, R"(,"vector":[)", number, ",",
                                                     id, R"(],"payload":{"n":)", number, "}}")
                                         : base::cat(id);
        }
        const std::string points =
            base::cat(R"("collection_name":")", collection, R"(","points":[)", list, "]");
        switch (kind) {
            case Kind::upsert:
                return base::cat(R"({"upsert_points":{)", points, "}}");
            case Kind::remove:
                return base::cat(R"({"delete_points":{)", points, "}}");
            case Kind::set_payload:
                return base::cat(R"({"set_payload":{)", points, R"(,"payload":{"n":)", number,
                                 "}}}");
            case Kind::remove_vectors:
                return base::cat(R"({"delete_vectors":{)", points, R"(,"vector":[""]}})");
        }
        return "";
    }
    void apply(uint64_t number, Contents& contents) const {
        for (uint64_t id = first; id < first + count; ++id) {
            const auto key = std::pair(collection, id);
            const auto found = contents.find(key);
            if (kind == Kind::upsert) {
                contents[key] = {number, number};
            } else if (found == contents.end()) {
                continue;
            } else if (kind == Kind::remove) {
                contents.erase(found);
            } else if (kind == Kind::set_payload) {
                found->second.payload = number;
            } else {
                found->second.vector = 0;
            }
        }
    }
};

struct Write {
    uint64_t number = 0;
    std::vector<Change> changes;  // one, or several in a transaction
};
// By commit. A write that changes nothing may return the number of an earlier commit.
using History = std::multimap<uint64_t, Write>;

class Writer {
  public:
    Writer(engine::Database& database, uint64_t index, uint64_t seed)
        : session_(database), index_(index), random_(seed + index) {}

    void run(const std::atomic<bool>& stop) {
        while (!stop && failure.empty()) write();
    }
    History history;
    std::string failure;

  private:
    uint64_t below(uint64_t bound) { return random_() % bound; }

    Change random_change(const char* collection) {
        Change change;
        const uint64_t kind = below(8);
        change.kind = kind < 5 ? Kind::upsert : static_cast<Kind>(kind - 4);
        change.collection = collection;
        change.count = 1 + (below(4) == 0 ? below(100) : below(5));
        change.first = index_ * kIds + below(kIds - change.count);
        // Only upserts and deletions accept missing points.
        for (uint64_t id = change.first; id < change.first + change.count; ++id) {
            const bool accepted = change.kind == Kind::remove || own_.contains({collection, id});
            if (!accepted) change.kind = Kind::upsert;
        }
        return change;
    }
    void write() {
        // Numbers are small enough to be exact in a float.
        Write write{++writes_ * kWriters + index_, {random_change(below(2) == 0 ? "a" : "b")}};
        const bool transaction = below(3) == 0;
        if (transaction) {
            write.changes = {random_change("a"), random_change("b")};
            session_.begin();
        }
        std::optional<uint64_t> commit;
        for (const Change& change : write.changes) {
            auto request = request::decode::decode_request_json(change.json(write.number), {});
            const auto reply = session_.run(std::move(request).value());
            if (!reply) return fail();
            commit = std::get<reply::WriteReply>(reply->body).commit;
        }
        if (transaction) commit = session_.commit();
        if (!commit) return fail();
        for (const Change& change : write.changes) change.apply(write.number, own_);
        history.emplace(*commit, std::move(write));
    }
    void fail() { failure = session_.status().to_string(); }

    lists::Session session_;
    const uint64_t index_;
    std::mt19937_64 random_;
    uint64_t writes_ = 0;
    Contents own_;  // the points of this writer
};

engine::OpenOptions options_for(const std::string& path) {
    engine::OpenOptions options;
    options.path = path;
    options.durability = request::Durability::none;
    options.sizes.pending_bytes_max = 400;
    options.sizes.small_shard_bytes = 1000;
    options.sizes.flush_vector_bytes = 8000;
    options.sizes.vector_file_bytes = 20'000;
    options.sizes.log_file_bytes = 50'000;
    options.sizes.graph_vectors_min = 300;
    options.sizes.kept_commits_max = 200;
    options.sizes.move_payload_bytes = options.sizes.move_payload_bytes_min = 3000;
    options.sizes.cut_payload_bytes_min = 0;
    return options;
}

// Sends requests that move data between files, in random order.
void maintain(engine::Database& database, uint64_t seed, const std::atomic<bool>& stop) {
    lists::Session session(database);
    std::mt19937_64 random(seed);
    const char* const requests[] = {
        R"({"flush":{}})",
        R"({"optimize":{"collection_name":"a"}})",
        R"({"create_field_index":{"collection_name":"a","field_name":"n","field_schema":"integer"}})",
        R"({"create_field_index":{"collection_name":"b","field_name":"n","field_schema":"float"}})",
        R"({"delete_field_index":{"collection_name":"a","field_name":"n"}})",
    };
    while (!stop) {
        const char* const request = requests[random() % std::size(requests)];
        EXPECT_TRUE(session.run_json(request)) << request << session.status().to_string();
    }
}

Contents read(engine::Database& database) {
    Contents out;
    for (const std::string collection : {"a", "b"}) {
        request::ScrollPoints scroll;
        scroll.collection = collection;
        scroll.limit = 1'000'000;
        scroll.with_vectors.kind = request::WithVectors::Kind::all;
        const auto reply = database.execute({scroll, {}});
        EXPECT_TRUE(reply.ok()) << reply.status().to_string();
        if (!reply.ok()) continue;
        for (const reply::ReplyPoint& each : std::get<reply::ScrollReply>(reply->body).points) {
            const base::JsonValue payload =
                payload::decode_payload(payload::PayloadView(*each.payload));
            Point& point = out[{collection, each.id.as_number()}];
            point.payload = static_cast<uint64_t>(payload.find("n")->as_integer());
            if (!each.vectors->empty()) {
                const std::vector<float>& values = each.vectors->front().values;
                point.vector = static_cast<uint64_t>(values[0]);
                EXPECT_EQ(values[1], static_cast<float>(each.id.as_number()));
            }
        }
    }
    return out;
}

uint64_t last_commit(engine::Database& database) {
    const auto info = database.execute({request::DatabaseInfo{}, {}});
    return std::get<reply::DatabaseInfoReply>(info->body).last_commit;
}

void expect_prefix(const std::string& path, uint64_t commit_min, const History& history) {
    auto opened = engine::Database::open(options_for(path));
    ASSERT_TRUE(opened.ok()) << opened.status().to_string();
    engine::Database& copy = **opened;
    const uint64_t commit = last_commit(copy);
    EXPECT_GE(commit, commit_min);
    Contents expected;
    for (const auto& [number, write] : history) {
        if (number > commit) break;
        for (const Change& change : write.changes) change.apply(write.number, expected);
    }
    EXPECT_TRUE(read(copy) == expected) << "not the state after commit " << commit;
    const auto verified = copy.execute({request::VerifyDatabase{}, {}});
    for (const std::string& problem : std::get<reply::VerifyReply>(verified->body).problems) {
        ADD_FAILURE() << problem;
    }
}

TEST(Backup, of_a_busy_database_contains_exactly_the_writes_up_to_one_commit) {
    const uint64_t seed = lists::choose_seed();
    const char* const given = std::getenv("GRAPE_BACKUPS");
    const int backups = given == nullptr ? 5 : std::atoi(given);
    std::printf("seed %llu (GRAPE_SEED)\n", static_cast<unsigned long long>(seed));
    const test::TemporaryDirectory directory(true);
    auto opened = engine::Database::open(options_for(directory.path() + "/source"));
    ASSERT_TRUE(opened.ok()) << opened.status().to_string();
    engine::Database& source = **opened;
    ASSERT_TRUE(lists::make_collections(source));

    std::atomic<bool> stop{false};
    std::vector<std::unique_ptr<Writer>> writers;
    std::vector<std::thread> threads;
    for (uint64_t i = 0; i < kWriters; ++i) {
        writers.push_back(std::make_unique<Writer>(source, i, seed));
        threads.emplace_back([&stop, writer = writers.back().get()] { writer->run(stop); });
    }
    threads.emplace_back([&] { maintain(source, seed, stop); });
    std::vector<uint64_t> begun;  // the last commit before each backup
    for (int i = 0; i < backups; ++i) {
        const uint64_t wanted = begun.empty() ? 1000 : begun.back() + 200;
        EXPECT_TRUE(test::wait_until([&] { return last_commit(source) >= wanted; })) << "no writes";
        begun.push_back(last_commit(source));
        const base::Status copied =
            source.back_up({base::cat(directory.path(), "/", i), "", nullptr, nullptr});
        EXPECT_TRUE(copied.ok()) << copied.to_string();
    }
    stop = true;
    for (std::thread& thread : threads) thread.join();

    History history;
    for (const auto& writer : writers) {
        EXPECT_EQ(writer->failure, "");
        history.merge(writer->history);
    }
    for (int i = 0; i < backups; ++i) {
        SCOPED_TRACE(base::cat("backup ", i));
        expect_prefix(base::cat(directory.path(), "/", i), begun[static_cast<size_t>(i)], history);
    }
    std::printf("%d backups during %zu writes\n", backups, history.size());
}

}  // namespace
}  // namespace grape
