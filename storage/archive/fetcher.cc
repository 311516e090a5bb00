#include "storage/archive/fetcher.h"

#include <algorithm>
#include <tuple>

#include "core/base/system/process.h"
#include "core/http_client/client.h"

namespace grape::storage::archive {

using base::MutexLock;
using base::Result;
using base::Status;

namespace {

// A request costs more than fetching a small gap, and a second round more than fetching larger
// ones.
constexpr uint64_t kGapBytesMin = 16u << 10, kGapBytesMax = 64u << 10;
constexpr uint64_t kRequestBytesMax = 4u << 20;  // several connections are faster than one
constexpr uint64_t kAheadBytesMin = 64u << 10, kAheadBytesMax = 16u << 20;

uint64_t id_of(const Object& object) {
    return object.tag ^ static_cast<uint64_t>(object.kind);
}

class ObjectFile final : public blobs::FarFile {
  public:
    ObjectFile(std::shared_ptr<Fetcher> fetcher, const Object& object)
        : fetcher_(std::move(fetcher)),
          object_(object),
          path_(base::cat(fetcher_->store().address(), '/', object.name())) {}

    const std::string& path() const override { return path_; }
    uint64_t size() const override { return object_.size_bytes; }
    Status read_at(uint64_t offset, base::MutableBytes out) const override {
        return fetcher_->read({object_, offset, out});
    }
    void begin_reading(uint64_t offset, uint64_t size_bytes) const override {
        fetcher_->announce(object_, offset, size_bytes);
    }
    bool is_cached(uint64_t offset, uint64_t size) const override {
        return !fetcher_->would_miss(object_, offset, size);
    }

  private:
    const std::shared_ptr<Fetcher> fetcher_;
    const Object object_;
    const std::string path_;
};

}  // namespace

Fetcher::Scope::Scope(Fetcher& fetcher, objects::Stop stop) : fetcher_(fetcher) {
    const MutexLock lock(fetcher_.mutex_);
    outer_ = std::exchange(fetcher_.reader().stop, std::move(stop));
}

Fetcher::Scope::~Scope() {
    const MutexLock lock(fetcher_.mutex_);
    const auto own = fetcher_.readers_.find(base::system::current_thread_number());
    GRAPE_DCHECK(own != fetcher_.readers_.end());
    if (outer_) {
        own->second.stop = std::move(outer_);
    } else {
        fetcher_.readers_.erase(own);
    }
}

Fetcher::Reader& Fetcher::reader() {
    return readers_[base::system::current_thread_number()];
}

// What a round fetches must still be in the cache when it is read.
uint64_t Fetcher::round_bytes_max() const {
    return std::min<uint64_t>(cache_->bytes_max() / 4, 64u << 20);
}

bool Fetcher::would_miss(const Object& object, uint64_t offset, uint64_t size) const {
    return cache_ != nullptr && !cache_->has(id_of(object), offset, size);
}

void Fetcher::announce(const Object& object, uint64_t offset, uint64_t size) {
    if (offset >= object.size_bytes) return;
    size = std::min(size, object.size_bytes - offset);
    if (!would_miss(object, offset, size)) return;
    const MutexLock lock(mutex_);
    Reader& own = reader();
    if (own.announced_bytes + size > round_bytes_max()) return;
    own.announced.push_back({object, offset, offset + size});
    own.announced_bytes += size;
}

// Returns ranges that do not overlap. Each read is inside one of them.
std::vector<Fetcher::Wanted> Fetcher::plan(std::span<const Read* const> missed) {
    constexpr size_t kStreamsMax = 16;
    const MutexLock lock(mutex_);
    Reader& own = reader();
    std::vector<Wanted> all = std::exchange(own.announced, {});
    own.announced_bytes = 0;
    for (const Read* const read : missed) {
        Stream now{id_of(read->object), read->offset + read->out.size(), 0};
        const auto earlier = std::ranges::find_if(own.streams, [&](const Stream& each) {
            return each.object == now.object && each.end < now.end &&
                   read->offset <= each.end + kAheadBytesMin;
        });
        if (earlier != own.streams.end()) {
            now.ahead = std::min({std::max(4 * earlier->ahead, kAheadBytesMin), kAheadBytesMax,
                                  round_bytes_max() / 2});
            own.streams.erase(earlier);
        }
        now.end = std::min(now.end + now.ahead, read->object.size_bytes);
        if (own.streams.size() == kStreamsMax) own.streams.erase(own.streams.begin());
        own.streams.push_back(now);
        all.push_back({read->object, read->offset, now.end});
    }
    std::ranges::sort(all, {},
                      [](const Wanted& each) { return std::pair(id_of(each.object), each.begin); });
    std::vector<Wanted> joined;
    const size_t at_once = http_client::connections_max();
    for (uint64_t gap = kGapBytesMin;
         joined.empty() || (joined.size() > at_once && gap <= kGapBytesMax); gap *= 2) {
        joined.clear();
        for (const Wanted& each : all) {
            if (joined.empty() || id_of(joined.back().object) != id_of(each.object) ||
                each.begin > joined.back().end + gap)
                joined.push_back(each);
            joined.back().end = std::max(joined.back().end, each.end);
        }
    }
    for (Stream& stream : own.streams) {
        for (const Wanted& each : joined) {
            if (id_of(each.object) == stream.object && each.begin < stream.end)
                stream.end = std::max(stream.end, each.end);
        }
    }
    return joined;
}

Status Fetcher::fetch(std::span<const Read> reads) {
    std::vector<objects::Range> ranges;
    for (const Read& read : reads) {
        for (size_t at = 0; at < read.out.size(); at += kRequestBytesMax) {
            const size_t size = std::min<size_t>(kRequestBytesMax, read.out.size() - at);
            ranges.push_back({read.object.name(), read.offset + at, read.out.subspan(at, size)});
        }
    }
    objects::Stop own;
    {
        const MutexLock lock(mutex_);
        own = reader().stop;
    }
    const objects::Stop stop = [&]() -> Status {
        GRAPE_TRY(objects::check(stop_));
        return objects::check(own);
    };
    Status status = store_->read(ranges, stop);
    if (status.code() == base::Code::not_found) {
        // A disk that is not mounted has no head either. It may have just come back.
        status = store_->get(kHeadName, stop).status();
        if (status.code() == base::Code::not_found)
            status = Status::make_io(store_->address(), ": there is no archive any more");
        if (status.ok()) status = store_->read(ranges, stop);
    }
    if (status.code() == base::Code::not_found) {
        return Status::make_corrupt(status.message(),
                                    "; the archive is damaged, or this state has expired");
    }
    if (status.ok() || status.code() == base::Code::corrupt) return status;
    const MutexLock lock(mutex_);
    return reader().failure = status;
}

Status Fetcher::read(std::span<const Read> reads) {
    std::vector<const Read*> missed;
    for (const Read& each : reads) {
        const uint64_t size = each.object.size_bytes;
        if (each.offset > size || each.out.size() > size - each.offset)
            return Status::make_corrupt(each.object.name(), ": the object is too short");
        if (cache_ != nullptr && !cache_->read(id_of(each.object), each.offset, each.out))
            missed.push_back(&each);
    }
    if (cache_ == nullptr) return fetch(reads);
    if (missed.empty()) return {};
    const std::vector<Wanted> wanted = plan(missed);
    std::vector<std::unique_ptr<uint8_t[]>> buffers;
    std::vector<Read> all;
    for (const Wanted& each : wanted) {
        const auto size = static_cast<size_t>(each.end - each.begin);
        buffers.push_back(std::unique_ptr<uint8_t[]>(new uint8_t[size]));
        all.push_back({each.object, each.begin, {buffers.back().get(), size}});
    }
    if (Status fetched = fetch(all); !fetched.ok()) {
        if (fetched.code() != base::Code::corrupt) return fetched;
        // The damage may concern only a hint.
        for (const Read* const read : missed) GRAPE_TRY(fetch({read, 1}));
        return {};
    }
    for (const Read& each : all) {
        cache_->add(id_of(each.object), each.offset, each.out);
        for (const Read* const read : missed) {
            if (id_of(read->object) != id_of(each.object) || read->offset < each.offset ||
                read->offset - each.offset >= each.out.size())
                continue;
            std::ranges::copy(
                each.out.subspan(static_cast<size_t>(read->offset - each.offset), read->out.size()),
                read->out.begin());
        }
    }
    return {};
}

Result<std::vector<std::string>> Fetcher::read_whole(std::span<const Object> all) {
    constexpr uint64_t kBytesMax = 1u << 30;
    std::vector<std::string> out(all.size());
    std::vector<Read> reads;
    uint64_t bytes = 0;
    for (size_t i = 0; i < all.size(); ++i) {
        bytes += all[i].size_bytes;
        if (bytes > kBytesMax) return Status::make_limit(all[i].name(), ": too large to load");
        out[i].resize(static_cast<size_t>(all[i].size_bytes));
        reads.push_back({all[i], 0, base::as_mutable_bytes(out[i])});
    }
    GRAPE_TRY(read(reads));
    return out;
}

Status Fetcher::take_failure() {
    const MutexLock lock(mutex_);
    return std::exchange(reader().failure, {});
}

std::shared_ptr<const blobs::FarFile> Fetcher::open(std::shared_ptr<Fetcher> self,
                                                    const Object& object) {
    return std::make_shared<ObjectFile>(std::move(self), object);
}

}  // namespace grape::storage::archive
