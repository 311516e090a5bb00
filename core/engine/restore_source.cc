#include "core/engine/restore_source.h"

#include "core/base/datetime.h"
#include "core/base/split.h"
#include "core/engine/archive/address.h"
#include "core/engine/shard_merger.h"

namespace grape::engine {

using base::Result;
using base::Status;

namespace {

// Gives the address of an archive another moment, such as "commit=7".
std::string with_moment(std::string_view address, std::string_view moment) {
    std::string out = base::cat(base::take_until('?', address), '?', moment);
    while (!address.empty()) {
        const std::string_view each = base::take_until('&', address);
        if (!each.starts_with("at=") && !each.starts_with("commit=")) out += base::cat('&', each);
    }
    return out;
}

}  // namespace

Result<RestoreSource> RestoreSource::open(OpenOptions options,
                                          const std::function<Status()>& check) {
    constexpr uint64_t kPageBytesMax = 300u << 20;  // enough for the largest point
    RestoreSource source;
    source.place_ = options.path.text();
    source.check_ = check;
    source.options_ = std::move(options);
    source.options_.path = source.options_.path.read_only();
    source.options_.sizes.reply_bytes_max = kPageBytesMax;
    if (archive::kHasArchives && names_archive(source.place_)) {
        GRAPE_TRY(source.open_archive());
    } else {
        GRAPE_ASSIGN(source.database_, Database::open(source.options_));
    }
    return source;
}

Status RestoreSource::open_archive() {
    GRAPE_ASSIGN(auto cluster, archive::ClusterArchive::open(place_, check_));
    if (cluster) {
        cluster_ = std::make_shared<archive::ClusterArchive>(*std::move(cluster));
        archive_address_ = cluster_->address().store->address();
        if (const std::optional<uint64_t> wall_ms = cluster_->address().wish.wall_ms)
            place_ = with_moment(place_, "at=" + base::time_text(*wall_ms));
        return {};
    }
    GRAPE_ASSIGN(database_, Database::open(options_));
    GRAPE_ASSIGN(const Health health, database_->health());
    archive_address_ = health.archive->address;
    // A time stays, because two periods can have the same number of a commit.
    if (!place_.contains("commit="))
        place_ += base::cat(place_.contains('?') ? '&' : '?', "commit=", health.archive->commit);
    return {};
}

Result<std::vector<std::string>> RestoreSource::names() const {
    if (archive::kHasArchives && cluster_ != nullptr)
        return archive::collection_names(*cluster_, options_.key);
    GRAPE_ASSIGN(const reply::Reply list, database_->execute({request::GetCollections{}, {}}));
    return std::get<reply::CollectionNames>(list.body).names;
}

Result<SourceCollection> RestoreSource::find(const std::string& name) const {
    if (archive::kHasArchives && cluster_ != nullptr)
        return archive::merge_shards(*cluster_, options_, name, check_);
    GRAPE_TRY(database_->execute({request::GetAliases{name}, {}}).status());
    return SourceCollection{database_, name};
}

}  // namespace grape::engine
