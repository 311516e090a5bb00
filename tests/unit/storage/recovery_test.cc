// Opens stores after simulated crashes and with damaged files. The store must cut off a torn tail
// and hold a prefix of the written batches, or report corruption.
#include <gtest/gtest.h>

#include <algorithm>
#include <atomic>
#include <random>

#include "storage/env/frame_reader.h"
#include "storage/stores/leveldb_store.h"
#include "tests/unit/storage/store_fixture.h"

namespace grape::storage {
namespace {

// A copy of a store with `batches` batches in its log, taken while it was open, as a crash would
// leave it, or after it was closed.
struct Image {
    TemporaryDirectory directory;
    std::string path = directory.file("image");
    std::string work = directory.file("work");
    Workload workload;
    int batches = 0;

    Image(int count, Sync sync, bool closed, Workload with = {}) : workload(with), batches(count) {
        const std::string live = directory.file("live");
        Result<stores::OpenedStore> opened = open_at(live);
        EXPECT_TRUE(opened.ok());
        for (int i = 1; i <= count; ++i) {
            EXPECT_TRUE(opened->store->write(workload.batch(i), sync).ok());
        }
        if (closed) opened->store.reset();
        copy_directory(live, path);
    }
    std::string log() const { return files_with(path, ".log").at(0); }
    // Copies the image to the work directory, where a test can damage it. Returns the path of the
    // copy of `file`.
    std::string fresh(const std::string& file) const {
        copy_directory(path, work);
        return work + "/" + std::filesystem::path(file).filename().string();
    }
    // Opens the store in the work directory. Returns the number of its batches, or the error.
    Result<int> check(uint64_t* cut = nullptr) const {
        GRAPE_ASSIGN(const stores::OpenedStore opened, open_at(work));
        if (cut != nullptr) *cut = opened.discarded_log_bytes;
        return workload.check(*opened.store);
    }
};

// Returns the offsets at which the header and each frame of a log end.
std::vector<uint64_t> frame_ends(const std::string& path) {
    Result<base::File> file = base::File::open(path, base::File::Mode::read, nullptr);
    EXPECT_TRUE(file.ok());
    const env::FileName name = env::parse_file_name(path);
    env::FrameReader reader(std::move(file).value(), {test_database_id, name.number, name.kind});
    EXPECT_TRUE(reader.open().ok());
    std::vector<uint64_t> ends = {reader.offset()};
    while (true) {
        const auto frame = reader.next();
        if (!frame.ok() || !frame.value()) return ends;
        ends.push_back(reader.offset());
    }
}

// Returns the size of `tail` without the preallocated zeros at its end.
size_t written_bytes(std::string_view tail) {
    return tail.find_last_not_of('\0') + 1;
}

TEST(Recovery, a_log_cut_at_any_length_gives_a_prefix) {
    for (const Sync sync : {Sync::yes, Sync::no}) {
        const Image image(12, sync, false);
        const std::vector<uint64_t> ends = frame_ends(image.log());
        const std::string bytes = read_bytes(image.log()).substr(0, ends.back());
        for (size_t length = 0; length <= bytes.size(); length += length < 300 ? 1 : 7) {
            SCOPED_TRACE(cat("length ", length));
            write_bytes(image.fresh(image.log()), bytes.substr(0, length));
            uint64_t cut = 0;
            const Result<int> count = image.check(&cut);
            if (length < env::kAppendHeaderBytes) {  // the header was synced at creation
                ASSERT_EQ(count.status().code(), Code::corrupt);
                continue;
            }
            ASSERT_TRUE(count.ok()) << count.status().to_string();
            // The batches in complete frames survive; recovery cuts off everything after them.
            const auto whole = std::upper_bound(ends.begin(), ends.end(), length) - ends.begin();
            ASSERT_EQ(count.value(), std::max<int>(0, static_cast<int>(whole) - 1));
            const uint64_t good = whole == 0 ? 0 : ends.at(static_cast<size_t>(whole) - 1);
            ASSERT_EQ(cut, written_bytes(std::string_view(bytes).substr(good, length - good)));
        }
    }
}

TEST(Recovery, a_recovered_store_goes_on) {
    const Image image(10, Sync::yes, false);
    const std::string log = image.fresh(image.log());
    write_bytes(log, read_bytes(log).substr(0, 700));
    int count = 0;
    for (int round = 0; round < 3; ++round) {
        Result<stores::OpenedStore> opened = open_at(image.work);
        ASSERT_TRUE(opened.ok()) << opened.status().to_string();
        EXPECT_EQ(opened->discarded_log_bytes > 0, round == 0);
        const Result<int> found = image.workload.check(*opened->store);
        ASSERT_TRUE(found.ok()) << found.status().to_string();
        if (round > 0) {
            ASSERT_EQ(found.value(), count);
        }
        count = found.value() + 1;
        ASSERT_TRUE(opened->store->write(image.workload.batch(count), Sync::yes).ok());
    }
}

// Synced writes preallocate space at the end of the log; closing the log removes it.
TEST(Recovery, room_for_more_frames_is_no_torn_tail) {
    for (const Sync sync : {Sync::yes, Sync::no}) {
        for (const bool closed : {false, true}) {
            const Image image(5, sync, closed);
            const uint64_t end = frame_ends(image.log()).back();
            const uint64_t size = std::filesystem::file_size(image.log());
            EXPECT_EQ(size > end, sync == Sync::yes && !closed);
            const std::string log = image.fresh(image.log());
            uint64_t cut = 0;
            const Result<int> count = image.check(&cut);
            ASSERT_TRUE(count.ok()) << count.status().to_string();
            EXPECT_EQ(count.value(), 5);
            EXPECT_EQ(cut, 0u);
        }
    }
}

class NoRoom final : public base::FileFaults {
  public:
    int before(base::FileOperation operation, const std::string&, size_t* bytes) override {
        if (operation != base::FileOperation::write || *bytes < 100'000) return 0;
        *bytes = 0;
        return ENOSPC;
    }
};

TEST(Recovery, a_store_without_room_goes_on) {
    const TemporaryDirectory directory;
    NoRoom faults;
    const Workload workload;
    Result<stores::OpenedStore> opened = open_at(directory.file("store"), &faults);
    ASSERT_TRUE(opened.ok());
    for (int i = 1; i <= 5; ++i) {
        ASSERT_TRUE(opened->store->write(workload.batch(i), Sync::yes).ok());
    }
    const std::string log = files_with(directory.file("store"), ".log").at(0);
    EXPECT_LT(std::filesystem::file_size(log), 100'000u);
    const Result<int> count = workload.check(*opened->store);
    ASSERT_TRUE(count.ok()) << count.status().to_string();
    EXPECT_EQ(count.value(), 5);
}

TEST(Recovery, zeros_and_garbage_behind_the_log_are_cut) {
    for (const bool closed : {false, true}) {
        const Image image(5, Sync::yes, closed);
        const std::string bytes = read_bytes(image.log()).substr(0, frame_ends(image.log()).back());
        std::mt19937 random(7);
        for (const size_t size : {1u, 15u, 16u, 100u, 4096u, 300'000u}) {
            for (const bool zeros : {true, false}) {
                std::string tail(size, '\0');
                if (!zeros) std::generate(tail.begin(), tail.end(), std::ref(random));
                write_bytes(image.fresh(image.log()), bytes + tail);
                uint64_t cut = 0;
                const Result<int> count = image.check(&cut);
                ASSERT_TRUE(count.ok()) << count.status().to_string();
                EXPECT_EQ(count.value(), 5);
                EXPECT_EQ(cut, written_bytes(tail));
            }
        }
    }
}

TEST(Recovery, a_flip_in_a_synced_log_is_damage_but_in_its_last_frame) {
    const Image image(8, Sync::yes, false);
    const std::vector<uint64_t> ends = frame_ends(image.log());
    const uint64_t last_frame = ends.at(ends.size() - 2);
    for (size_t offset = 0; offset < ends.back(); offset += offset < 300 ? 1 : 3) {
        SCOPED_TRACE(cat("offset ", offset));
        const std::string log = image.fresh(image.log());
        flip_bit(log, offset, offset % 8);
        const Result<int> count = image.check();
        if (offset >= last_frame) {
            ASSERT_TRUE(count.ok()) << count.status().to_string();
            ASSERT_EQ(count.value(), 7);
        } else {
            ASSERT_EQ(count.ok() ? Code::ok : count.status().code(), Code::corrupt);
            ASSERT_NE(count.status().message().find(log), std::string::npos);
        }
    }
}

TEST(Recovery, a_flip_in_a_closed_log_is_always_found) {
    const Image image(8, Sync::no, true);
    const std::vector<uint64_t> ends = frame_ends(image.log());
    ASSERT_EQ(ends.size(), 10u);  // the header, eight batches and the seal
    for (size_t offset = 0; offset < ends.back(); offset += 5) {
        SCOPED_TRACE(cat("offset ", offset));
        flip_bit(image.fresh(image.log()), offset, 1);
        const Result<int> count = image.check();
        ASSERT_EQ(count.status().code(), Code::corrupt);
    }
}

// Truncates a file of a store to every shorter length, then deletes it. Opening must fail each
// time.
void expect_cuts_refused(const std::string& from, const std::string& file) {
    TemporaryDirectory directory;
    const std::string work = directory.file("work");
    copy_directory(from, work);
    const std::string path = work + "/" + std::filesystem::path(file).filename().string();
    const std::string bytes = read_bytes(path);
    for (size_t length = 0; length < bytes.size(); ++length) {
        write_bytes(path, bytes.substr(0, length));
        ASSERT_EQ(open_at(work).status().code(), Code::corrupt) << path << " cut to " << length;
    }
    std::filesystem::remove(path);
    ASSERT_EQ(open_at(work).status().code(), Code::corrupt) << path << " removed";
    write_bytes(path, bytes);
    const Result<stores::OpenedStore> whole = open_at(work);
    ASSERT_TRUE(whole.ok()) << whole.status().to_string();
}

TEST(Recovery, a_closed_store_misses_the_end_of_its_log_and_manifest) {
    const Image image(3, Sync::no, true);
    expect_cuts_refused(image.path, image.log());
    expect_cuts_refused(image.path, files_with(image.path, "MANIFEST").at(0));
}

TEST(Recovery, a_closed_and_settled_store_needs_no_log) {
    TemporaryDirectory directory;
    const std::string path = directory.file("store");
    const Workload workload;
    for (const int length : {-1, 0, 10, 64, 70}) {  // -1: deleted
        std::filesystem::remove_all(path);
        {
            Result<stores::OpenedStore> opened = open_at(path);
            ASSERT_TRUE(opened.ok()) << opened.status().to_string();
            ASSERT_TRUE(opened->store->write(workload.batch(1), Sync::yes).ok());
            ASSERT_TRUE(opened->store->settle().ok());
        }
        const std::string log = files_with(path, ".log").at(0);
        const std::string bytes = read_bytes(log);
        std::filesystem::remove(log);
        if (length >= 0) write_bytes(log, bytes.substr(0, static_cast<size_t>(length)));
        const Result<stores::OpenedStore> again = open_at(path);
        ASSERT_TRUE(again.ok()) << again.status().to_string();
        EXPECT_EQ(workload.check(*again->store).value(), 1);
    }
}

TEST(Recovery, a_store_that_was_made_is_not_made_anew) {
    TemporaryDirectory directory;
    stores::StoreOptions options = options_for(directory.file("store"));
    options.must_exist = true;
    EXPECT_EQ(stores::open_leveldb_store(options).status().code(), Code::corrupt);
    EXPECT_FALSE(std::filesystem::exists(options.directory.text()));
}

TEST(Recovery, a_flip_in_an_unsynced_log_ends_it_there) {
    const Image image(8, Sync::no, false);
    const std::vector<uint64_t> ends = frame_ends(image.log());
    for (size_t offset = env::kAppendHeaderBytes; offset < ends.back(); offset += 5) {
        SCOPED_TRACE(cat("offset ", offset));
        flip_bit(image.fresh(image.log()), offset, 6);
        const Result<int> count = image.check();
        ASSERT_TRUE(count.ok()) << count.status().to_string();
        const auto before = std::upper_bound(ends.begin(), ends.end(), offset) - ends.begin();
        ASSERT_EQ(count.value(), static_cast<int>(before) - 1);
    }
}

TEST(Recovery, unsynced_frames_may_reach_the_disk_in_any_order) {
    // Write four synced batches, then four unsynced ones. Losing batch 5 alone is a torn tail,
    // since it was not synced; losing batch 4 is damage.
    TemporaryDirectory directory;
    const Workload workload;
    Result<stores::OpenedStore> opened = open_at(directory.file("live"));
    ASSERT_TRUE(opened.ok());
    for (int i = 1; i <= 8; ++i) {
        ASSERT_TRUE(opened->store->write(workload.batch(i), i <= 4 ? Sync::yes : Sync::no).ok());
    }
    const std::string image = directory.file("image");
    for (const size_t lost : {3u, 4u}) {
        copy_directory(directory.file("live"), image);
        const std::string log = files_with(image, ".log").at(0);
        const std::vector<uint64_t> ends = frame_ends(log);
        std::string bytes = read_bytes(log);
        std::fill(bytes.begin() + static_cast<ptrdiff_t>(ends[lost]),
                  bytes.begin() + static_cast<ptrdiff_t>(ends[lost + 1]), '\0');
        write_bytes(log, bytes);
        Result<stores::OpenedStore> crashed = open_at(image);
        if (lost == 4) {
            ASSERT_TRUE(crashed.ok()) << crashed.status().to_string();
            EXPECT_EQ(workload.check(*crashed->store).value(), 4);
            EXPECT_EQ(crashed->discarded_log_bytes,
                      written_bytes(std::string_view(bytes).substr(ends[lost])));
        } else {
            EXPECT_EQ(crashed.status().code(), Code::corrupt);
        }
    }
}

TEST(Recovery, a_power_cut_that_keeps_any_blocks_of_the_unsynced_tail_opens) {
    // The first batches are synced, the later ones are not. Of the blocks written since the last
    // sync, a random subset reaches the disk.
    TemporaryDirectory directory;
    const Workload workload{.keys_per_batch = 5, .value_bytes = 3000};
    Result<stores::OpenedStore> opened = open_at(directory.file("live"));
    ASSERT_TRUE(opened.ok());
    constexpr int kSynced = 5;
    std::string synced;
    for (int i = 1; i <= 12; ++i) {
        ASSERT_TRUE(
            opened->store->write(workload.batch(i), i <= kSynced ? Sync::yes : Sync::no).ok());
        if (i == kSynced) synced = read_bytes(files_with(directory.file("live"), ".log").at(0));
    }
    const std::string image = directory.file("image");
    const std::string all = read_bytes(files_with(directory.file("live"), ".log").at(0));
    for (unsigned seed = 1; seed <= 150; ++seed) {
        SCOPED_TRACE(cat("seed ", seed));
        std::mt19937 random(seed);
        const size_t block = seed % 2 == 0 ? 512 : 4096;
        std::string found = synced;
        found.resize(synced.size() + random() % (all.size() - synced.size() + 1), '\0');
        const unsigned kept_of_8 = 1 + random() % 8;
        for (size_t at = 0; at < found.size(); at += block) {
            if (random() % 8 < kept_of_8)
                found.replace(at, block, all, at, std::min(block, found.size() - at));
        }
        copy_directory(directory.file("live"), image);
        write_bytes(files_with(image, ".log").at(0), found);
        Result<stores::OpenedStore> crashed = open_at(image);
        ASSERT_TRUE(crashed.ok()) << crashed.status().to_string();
        const Result<int> count = workload.check(*crashed->store);
        ASSERT_TRUE(count.ok()) << count.status().to_string();
        ASSERT_GE(count.value(), kSynced);
    }
}

TEST(Recovery, a_batch_of_many_frames_is_there_as_a_whole_or_not) {
    // Each batch has 3 MB. LevelDB writes it in about a hundred pieces, each of which is a frame.
    const Image image(2, Sync::yes, false, {.keys_per_batch = 30, .value_bytes = 100'000});
    std::mt19937 random(11);
    const std::string bytes = read_bytes(image.log());
    ASSERT_GT(bytes.size(), 3'000'000u);
    for (int i = 0; i < 12; ++i) {
        const size_t length = i == 0 ? bytes.size() : random() % bytes.size();
        SCOPED_TRACE(cat("length ", length));
        write_bytes(image.fresh(image.log()), bytes.substr(0, length));
        const Result<int> count = image.check();
        ASSERT_TRUE(count.ok()) << count.status().to_string();
        ASSERT_EQ(count.value() == 2, i == 0);
    }
}

// Blocks LevelDB from writing tables until go() is called, so that recovery needs all logs.
class NoTables final : public base::FileFaults {
  public:
    int before(base::FileOperation operation, const std::string& path, size_t*) override {
        if (operation == base::FileOperation::create && path.ends_with(".ldb")) stopped.wait(true);
        return 0;
    }
    void go() {
        stopped = false;
        stopped.notify_all();
    }
    std::atomic<bool> stopped{true};
};

TEST(Recovery, a_killed_store_misses_each_of_its_logs) {
    TemporaryDirectory directory;
    const std::string image = directory.file("image");
    const std::string work = directory.file("work");
    const Workload workload{.keys_per_batch = 10, .value_bytes = 1000};
    constexpr int kWritten = 10;
    {
        NoTables faults;
        stores::StoreOptions options = options_for(directory.file("live"));
        options.write_buffer_bytes = 64u << 10;  // the first log is full after seven batches
        Result<stores::OpenedStore> opened = stores::open_leveldb_store(options, &faults);
        ASSERT_TRUE(opened.ok()) << opened.status().to_string();
        for (int i = 1; i <= kWritten; ++i) {
            ASSERT_TRUE(opened->store->write(workload.batch(i), Sync::yes).ok());
        }
        copy_directory(directory.file("live"), image);
        faults.go();
    }
    const std::vector<std::string> logs = files_with(image, ".log");
    ASSERT_EQ(logs.size(), 2u);
    const auto check = [&]() -> Result<int> {
        GRAPE_ASSIGN(const stores::OpenedStore opened, open_at(work));
        return workload.check(*opened.store);
    };
    copy_directory(image, work);
    ASSERT_EQ(check().value(), kWritten);
    for (const std::string& log : logs) {
        const std::string path = work + "/" + std::filesystem::path(log).filename().string();
        copy_directory(image, work);
        std::filesystem::remove(path);
        EXPECT_EQ(check().status().code(), Code::corrupt) << path;
        write_bytes(path, "");
        EXPECT_EQ(check().status().code(), Code::corrupt) << path;
    }
    // Cut off the end of the older log.
    const std::string bytes = read_bytes(logs[0]);
    for (const size_t missing : {1u, 80u, 200u}) {
        copy_directory(image, work);
        const std::string path = work + "/" + std::filesystem::path(logs[0]).filename().string();
        write_bytes(path, bytes.substr(0, bytes.size() - missing));
        const Status cut = check().status();
        EXPECT_EQ(cut.code(), Code::corrupt);
        EXPECT_NE(cut.message().find(path), std::string::npos) << cut.to_string();
    }
}

// Flips one bit at a time, every `step` bytes of a file. The store must report corruption or still
// hold all batches. Returns how often it reported corruption.
int flips_found(const Image& image, const std::string& file, size_t step) {
    int found = 0;
    const size_t size = read_bytes(file).size();
    for (size_t offset = 0; offset < size; offset += step) {
        SCOPED_TRACE(cat(file, " offset ", offset));
        flip_bit(image.fresh(file), offset, static_cast<unsigned>(offset / step % 8));
        const Result<int> count = image.check();
        if (count.ok()) {
            EXPECT_EQ(count.value(), image.batches);
            continue;
        }
        EXPECT_EQ(count.status().code(), Code::corrupt) << count.status().to_string();
        ++found;
    }
    return found;
}

// An image with all batches in tables: reopening the store moved them there from the log.
struct TableImage : Image {
    TableImage() : Image(60, Sync::no, true, {.keys_per_batch = 4, .value_bytes = 100}) {
        copy_directory(path, work);
        EXPECT_TRUE(open_at(work).ok());
        copy_directory(work, path);
    }
};

TEST(Recovery, a_flip_in_a_table_is_found_or_without_effect) {
    const TableImage image;
    const std::vector<std::string> tables = files_with(image.path, ".ldb");
    ASSERT_FALSE(tables.empty());
    const std::string& table = tables.at(0);
    const auto flips = static_cast<int>((read_bytes(table).size() + 96) / 97);
    EXPECT_GE(flips_found(image, table, 97), flips * 8 / 10);  // a damaged filter does no harm
}

TEST(Recovery, a_cut_or_lengthened_table_is_found) {
    const TableImage image;
    const std::string table = files_with(image.path, ".ldb").at(0);
    const std::string bytes = read_bytes(table);
    for (size_t length = 0; length < bytes.size(); length += 1024) {
        write_bytes(image.fresh(table), bytes.substr(0, length));
        ASSERT_EQ(image.check().status().code(), Code::corrupt) << length;
    }
    write_bytes(image.fresh(table), bytes + bytes.substr(0, 4096));
    EXPECT_EQ(image.check().status().code(), Code::corrupt);
    std::filesystem::remove(image.fresh(table));
    EXPECT_EQ(image.check().status().code(), Code::corrupt);
}

TEST(Recovery, a_flip_in_the_manifest_is_found_or_without_effect) {
    const TableImage image;
    const std::string manifest = files_with(image.path, "MANIFEST").at(0);
    EXPECT_GT(flips_found(image, manifest, 1), 100);
}

TEST(Recovery, a_killed_store_misses_the_end_of_a_manifest_that_files_were_removed_for) {
    // The store deleted its old log after the last manifest record had listed the new table. If
    // opening accepted a manifest without that record, the data would be lost silently.
    TemporaryDirectory directory;
    const std::string live = directory.file("live");
    const Workload workload;
    Result<stores::OpenedStore> opened = open_at(live);
    ASSERT_TRUE(opened.ok());
    for (int i = 1; i <= 5; ++i)
        ASSERT_TRUE(opened->store->write(workload.batch(i), Sync::yes).ok());
    ASSERT_TRUE(opened->store->settle().ok());
    const std::string image = directory.file("image");
    copy_directory(live, image);
    expect_cuts_refused(image, files_with(image, "MANIFEST").at(0));
}

TEST(Recovery, current_is_checked_and_never_made_anew) {
    const TableImage image;
    const std::string current = image.path + "/CURRENT";
    EXPECT_EQ(flips_found(image, current, 11), (4096 + 10) / 11);
    std::filesystem::remove(image.fresh(current));
    EXPECT_EQ(image.check().status().code(), Code::corrupt);
    write_bytes(image.fresh(current), "");
    EXPECT_EQ(image.check().status().code(), Code::corrupt);
    write_bytes(image.fresh(current), "MANIFEST-000001\n");
    EXPECT_EQ(image.check().status().code(), Code::corrupt);
    std::filesystem::remove(image.fresh(files_with(image.path, "MANIFEST").at(0)));
    EXPECT_EQ(image.check().status().code(), Code::corrupt);
}

TEST(Recovery, damage_changes_no_file) {
    const Image image(6, Sync::yes, false);
    const std::string log = image.fresh(image.log());
    flip_bit(log, 300, 2);
    write_bytes(log, read_bytes(log) + "torn");
    const std::string before = read_bytes(log);
    const std::vector<std::string> names = files_with(image.work, "");
    ASSERT_EQ(image.check().status().code(), Code::corrupt);
    EXPECT_EQ(read_bytes(log), before);
    EXPECT_EQ(files_with(image.work, ""), names);
}

}  // namespace
}  // namespace grape::storage
