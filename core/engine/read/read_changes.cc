#include "core/engine/read/read_changes.h"

#include <algorithm>
#include <charconv>

#include "core/base/split.h"

namespace grape::engine::read {

using base::Result;
using base::Status;
using storage::FeedPart;

namespace {

// The next change to read.
struct FeedPosition {
    // Identifies the collection. Another one with the same name starts again at version 1.
    uint64_t created_commit = 0;
    uint64_t version = 0;
    uint32_t offset = 0;  // changes of this version that were read already

    std::string text() const { return base::cat(created_commit, '-', version, '-', offset); }
};

Status invalid_position() {
    return Status::make_invalid("position: is not from a reply of this change feed");
}

Result<FeedPosition> parse_position(std::string_view text) {
    FeedPosition position;
    std::string_view rest = text;
    const auto read = [&rest](auto& number) {
        const std::string_view digits = base::take_until('-', rest);
        std::from_chars(digits.data(), digits.data() + digits.size(), number);
    };
    read(position.created_commit);
    read(position.version);
    read(position.offset);
    if (position.text() != text) return invalid_position();
    return position;
}

// `version` is the current one of the collection.
Result<FeedPosition> first_position(const storage::CollectionRecord& record, uint64_t version,
                                    const request::GetChanges& request) {
    FeedPosition position{record.created_commit, request.from_version.value_or(version + 1), 0};
    if (request.position) {
        GRAPE_ASSIGN(position, parse_position(*request.position));
    }
    if (position.created_commit != record.created_commit) {
        return Status::make_not_found("position: belongs to another collection; '", record.name,
                                      "' may have been deleted or restored since");
    }
    if (position.version > version + (position.offset == 0 ? 1 : 0)) {
        return Status::make_not_found("change feed: version ", position.version,
                                      " does not exist (the next version is ", version + 1, ")");
    }
    return position;
}

// Adds up to `limit` changes of a part to the reply, and moves `position` past them. Returns their
// number.
Result<uint64_t> add_part(const FeedPart& part, uint64_t limit, FeedPosition& position,
                          reply::ChangesReply& out) {
    const size_t first = position.offset % FeedPart::kChangesMax;
    if (first != 0 && first >= part.changes.size()) return invalid_position();
    const auto count = static_cast<size_t>(std::min<uint64_t>(part.changes.size() - first, limit));
    if (out.commits.empty() || out.commits.back().complete)
        out.commits.push_back({position.version, part.commit, {}, {}, part.vector_deleted});
    reply::ChangesReply::Commit& commit = out.commits.back();
    for (const FeedPart::Change& change : std::span(part.changes).subspan(first, count))
        (change.is_deleted ? commit.deleted : commit.upserted).push_back(change.id);
    commit.complete = part.is_last && first + count == part.changes.size();
    position.version += commit.complete ? 1 : 0;
    position.offset = commit.complete ? 0 : position.offset + static_cast<uint32_t>(count);
    return count;
}

}  // namespace

Result<reply::ChangesReply> get_changes(const snapshot::Services& services, const ReadView& view,
                                        const request::GetChanges& request) {
    GRAPE_ASSIGN(const snapshot::CollectionState* found, view.pinned.find(request.collection));
    const storage::CollectionRecord& record = found->collection->record();
    if (record.change_feed_commits == 0) {
        return Status::make_invalid("collection_name: '", request.collection,
                                    "' has no change feed; set change_feed_commits");
    }
    GRAPE_ASSIGN(const auto shard, found->shard->get());
    const uint64_t version = shard->version.number;
    GRAPE_ASSIGN(FeedPosition position, first_position(record, version, request));
    reply::ChangesReply out;
    for (uint64_t left = request.limit; left != 0 && position.version <= version;) {
        GRAPE_TRY(view.stop.check());
        // Snapshots do not protect these keys, so a later commit may have deleted this one.
        GRAPE_ASSIGN(const std::optional<std::string> stored,
                     services.store->get(storage::feed_key(
                         found->collection->shard(), position.version,
                         static_cast<uint32_t>(position.offset / FeedPart::kChangesMax))));
        if (!stored || version - position.version >= record.change_feed_commits) {
            return Status::make_not_found(
                "change feed: version ", position.version, " is not kept (the feed has the last ",
                record.change_feed_commits, " commits since it was enabled; the next version is ",
                version + 1, ")");
        }
        GRAPE_ASSIGN(const FeedPart part, storage::decode_feed_part(*stored));
        GRAPE_ASSIGN(const uint64_t added, add_part(part, left, position, out));
        left -= std::max<uint64_t>(added, 1);
    }
    out.position = position.text();
    return out;
}

}  // namespace grape::engine::read
