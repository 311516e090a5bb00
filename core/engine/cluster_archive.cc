#include "core/engine/cluster_archive.h"

#include <algorithm>
#include <charconv>
#include <set>

#include "core/base/datetime.h"
#include "core/base/random.h"
#include "core/base/split.h"
#include "core/engine/database.h"
#include "core/rest/url.h"
#include "storage/objects/pause.h"

namespace grape::engine::archive {

using base::cat;
using base::JsonValue;
using base::Result;
using base::Status;
namespace stored = storage::archive;

namespace {

constexpr std::string_view kPartFolder = "shards/";

// Returns nothing for other names than those of new_part_name().
std::optional<uint64_t> shard_of_part(std::string_view name) {
    uint64_t shard = 0;
    const auto [end, error] = std::from_chars(name.data(), name.data() + name.size(), shard);
    name.remove_prefix(static_cast<size_t>(end - name.data()));
    const bool fits = error == std::errc() && name.size() > 1 && name.front() == '-' &&
                      name.find_first_not_of("0123456789", 1) == name.npos;
    return fits ? std::optional(shard) : std::nullopt;
}

// A cache or a copy has room for one archive, and each shard has its own moment.
bool is_for_parts(std::string_view parameter) {
    const std::string name = rest::decode_percent(base::take_until('=', parameter));
    return std::ranges::none_of(
        std::array{"", "at", "partial", "follow", "cache", "cache_size", "copy"},
        [&name](const char* each) { return name == each; });
}

}  // namespace

std::string address_of_part(std::string_view address, const std::string& name) {
    std::string_view place = base::take_until('?', address);
    while (place.ends_with('/')) place.remove_suffix(1);
    std::string out = cat(place, '/', kPartFolder, name, '?');
    while (!address.empty()) {
        if (const std::string_view each = base::take_until('&', address); is_for_parts(each))
            out += cat(each, '&');
    }
    return out;
}

Result<std::string> new_part_name(uint64_t shard) {
    GRAPE_ASSIGN(const uint64_t random, base::random_id());
    return cat(shard, '-', random);
}

Result<std::optional<ClusterArchive>> ClusterArchive::open(const std::string& address,
                                                           storage::objects::Stop stop) {
    ClusterArchive out;
    out.text_ = address;
    out.stop_ = std::move(stop);
    GRAPE_ASSIGN(out.given_,
                 Address::read(address, Address::Use::read, base::Clock::system().wall_ms()));
    storage::objects::ObjectStore& store = *out.given_.store;
    const Result<storage::objects::Versioned> head = store.get(stored::kHeadName, out.stop_);
    // A second look could find the head of a cluster, and take it for that of a database.
    if (head.status().code() == base::Code::not_found) return stored::missing_archive(store);
    GRAPE_TRY(head.status());
    if (!stored::decode_cluster_head(head->bytes)) return std::optional<ClusterArchive>();
    const Status former = stored::read_former_head_for(out.given_.wish, store, out.stop_).status();
    if (former.ok()) return std::optional<ClusterArchive>();
    if (former.code() != base::Code::not_found && former.code() != base::Code::corrupt)
        return former;
    if (out.given_.wish.commit)
        return Status::make_invalid("commit: each shard of a cluster has its own; name a time");
    const auto take = [&out](const storage::objects::Listed& listed) {
        std::string_view rest = std::string_view(listed.name).substr(kPartFolder.size());
        const std::string_view name = base::take_until('/', rest);
        if (const auto shard = shard_of_part(name)) out.names_[*shard].emplace_back(name);
        return true;
    };
    GRAPE_TRY(store.list(std::string(kPartFolder), "", take, out.stop_));
    return std::optional(std::move(out));
}

std::vector<uint64_t> ClusterArchive::shards() const {
    std::vector<uint64_t> out;
    for (const auto& [shard, names] : names_) out.push_back(shard);
    return out;
}

Status ClusterArchive::read_part(Part& part) const {
    GRAPE_ASSIGN(part.store, Address::read(part.address, Address::Use::read, 0));
    Result<stored::StoredHead> newest = stored::read_head(*part.store.store, stop_);
    if (newest.status().code() == base::Code::not_found) return {};
    GRAPE_TRY(newest.status());
    part.head = std::move(newest->head);
    GRAPE_ASSIGN(const auto periods, stored::list_periods(*part.store.store, part.head, stop_));
    part.spans = stored::spans_of(periods);
    if (!periods.empty()) part.begin_ms = periods.front().made_ms;
    return {};
}

Result<std::span<const ClusterArchive::Part>> ClusterArchive::parts_of(uint64_t shard) {
    if (const auto known = parts_.find(shard); known != parts_.end())
        return std::span<const Part>(known->second);
    std::vector<Part> parts;
    for (const std::string& name : names_[shard]) {
        Part& part =
            parts.emplace_back(Part{name, address_of_part(text_, name), shard, {}, {}, {}});
        part.damage = read_part(part);
        if (part.damage.code() != base::Code::corrupt) GRAPE_TRY(part.damage);
    }
    return std::span<const Part>(parts_[shard] = std::move(parts));
}

Result<stored::Moment> ClusterArchive::moment_in(const Part& part, const stored::Wish& wish,
                                                 const std::string& key) const {
    GRAPE_ASSIGN(const auto keys, stored::unseal(part.head, part.name, key));
    const auto fetcher = std::make_shared<stored::Fetcher>(part.store.store, nullptr, stop_);
    GRAPE_ASSIGN(const stored::Found found,
                 stored::find_state(fetcher, part.head, wish, stored::store_key_of(keys), stop_));
    return found.state->moment();
}

// The commits of a shard are the entries of its log, so its parts can be compared by them. Each
// part of the list begins anew.
Result<std::optional<ClusterArchive::Choice>> ClusterArchive::choose(uint64_t shard,
                                                                     uint64_t wall_ms,
                                                                     const std::string& key) {
    const auto rank = shard == kListShard ? &stored::Moment::wall_ms : &stored::Moment::commit;
    GRAPE_ASSIGN(const std::span<const Part> parts, parts_of(shard));
    std::optional<Choice> best;
    std::optional<stored::Moment> next;
    bool is_covered = false, is_doubtful = false;
    for (const Part& part : parts) {
        const auto later = std::ranges::find_if(
            part.spans, [wall_ms](const auto& each) { return each.first.wall_ms > wall_ms; });
        if (later != part.spans.end() && (!next || later->first.wall_ms < next->wall_ms))
            next = later->first;
        const auto has_begun = [wall_ms](const auto& each) {
            return each.first.wall_ms <= wall_ms;
        };
        if (std::ranges::none_of(part.spans, has_begun)) continue;
        const auto is_set_back = [](const auto& one, const auto& two) {
            return two.first.wall_ms < one.last.wall_ms;
        };
        const bool ascends =
            std::ranges::adjacent_find(part.spans, is_set_back) == part.spans.end();
        stored::Moment moment = (ascends ? *std::prev(later) : part.spans.back()).last;
        if (wall_ms != UINT64_MAX && (!ascends || moment.wall_ms > wall_ms)) {
            Result<stored::Moment> found = moment_in(part, {.wall_ms = wall_ms}, key);
            is_covered = is_covered || found.ok();
            if (found.status().code() == base::Code::not_found)
                found = moment_in(part, {.wall_ms = wall_ms, .accepts_less = true}, key);
            GRAPE_ASSIGN(moment, found);
            is_doubtful = is_doubtful || !ascends;
        }
        if (!best || moment.*rank > best->moment.*rank)
            best = {cat(part.address, "commit=", moment.commit), moment};
    }
    if (best && next && !is_covered && next->commit > best->moment.commit)
        best->gap_until_ms = next->wall_ms;
    if (best) best->is_last = (!next || is_doubtful) && !is_covered;
    return best;
}

Result<std::optional<ClusterArchive::List>> ClusterArchive::read_list(uint64_t wall_ms,
                                                                      const std::string& key) {
    GRAPE_ASSIGN(const std::optional<Choice> chosen, choose(kListShard, wall_ms, key));
    if (!chosen) return std::optional<List>();
    OpenOptions options;
    options.path = base::Path(chosen->address).read_only();
    options.key = key;
    GRAPE_ASSIGN(const std::unique_ptr<Database> database, Database::open(options));
    List out = {chosen->moment.wall_ms, {}};
    request::ScrollPoints scroll;
    scroll.collection = kListName;
    do {
        GRAPE_ASSIGN(const reply::Reply reply, database->execute({scroll, {}}));
        const auto& page = std::get<reply::ScrollReply>(reply.body);
        for (const reply::ReplyPoint& point : page.points) {
            JsonValue record = payload::decode_payload(payload::PayloadView(*point.payload));
            for (const char* const member : {"name", "shards", "aliases", "settings", "removed"}) {
                if (record.find(member) == nullptr)
                    return Status::make_corrupt(given_.store->address(), ": malformed list");
            }
            const std::string name = record.find("name")->as_string();
            out.records[name] = std::move(record);
        }
        scroll.offset = page.next_page_offset;
    } while (scroll.offset);
    return std::optional(std::move(out));
}

Status ClusterArchive::Collection::check_complete() const {
    constexpr std::string_view kAdvice = "; accept less with `partial`";
    if (!warnings.empty()) return Status::make_not_found(warnings.front(), kAdvice);
    if (!ends_ms) return {};
    return Status::make_not_found("'", name, "' is complete only until ", base::time_text(*ends_ms),
                                  kAdvice);
}

// A part cannot tell an idle shard from a failed sender, but the leaders of the shard can.
void ClusterArchive::judge(uint64_t shard, const Choice& chosen, Collection& out) const {
    uint64_t until_ms = chosen.moment.wall_ms;
    bool is_overdue = false;
    for (const stored::LastWrites& node : last_writes_) {
        const auto found = node.shards.find(shard);
        if (found == node.shards.end()) continue;
        const stored::LastWrite& last = found->second;
        if (last.index <= chosen.moment.commit)
            until_ms = std::max(until_ms, last.is_final ? UINT64_MAX : last.until_ms);
        is_overdue = is_overdue || last.overdue_index > chosen.moment.commit;
    }
    const std::string start = cat("a shard of '", out.name, "' ");
    if (!given_.wish.wall_ms && is_overdue)
        out.warnings.push_back(cat(start, "lacks its writes after ", base::time_text(until_ms)));
    if (given_.wish.wall_ms.value_or(0) <= until_ms) return;
    if (chosen.is_last) out.ends_ms = std::min(until_ms, out.ends_ms.value_or(UINT64_MAX));
    if (!chosen.gap_until_ms) return;
    out.warnings.push_back(cat(start, "has no moment between ", base::time_text(until_ms), " and ",
                               base::time_text(*chosen.gap_until_ms)));
}

Status ClusterArchive::find_moments(Collection& out, const std::string& key) {
    Collection found = {out.name, out.record, {}};
    for (const JsonValue& shard : std::as_const(out.record).find("shards")->items()) {
        GRAPE_ASSIGN(const auto chosen, choose(shard.as_unsigned(), wanted_ms(), key));
        if (!chosen) return {};
        found.moments.push_back(chosen->address);
        for (const Part& part : parts_.at(shard.as_unsigned())) {
            if (!part.damage.ok())
                found.warnings.push_back(
                    cat("'", out.name, "' may lack writes: ", part.damage.message()));
        }
        judge(shard.as_unsigned(), *chosen, found);
    }
    out = std::move(found);
    return {};
}

// New shards have no moment until their first state has arrived. After a split or a restore, the
// shards that they have replaced are the next best.
Result<ClusterArchive::Collection> ClusterArchive::find_collection(List list,
                                                                   const std::string& name,
                                                                   const std::string& key) {
    constexpr int kListsMax = 16;
    Collection out = {name, list.records.at(name), {}};
    GRAPE_TRY(find_moments(out, key));
    for (int count = 0; out.moments.empty() && count < kListsMax; ++count) {
        const uint64_t changed_ms = list.wall_ms;
        GRAPE_ASSIGN(std::optional<List> earlier, read_list(changed_ms - 1, key));
        if (!earlier || !earlier->records.contains(name)) break;
        list = *std::move(earlier);
        out.record = list.records.at(name);
        GRAPE_TRY(find_moments(out, key));
        if (out.moments.empty()) continue;
        out.warnings.push_back(cat("'", name, "' lacks its writes since about ",
                                   base::time_text(changed_ms),
                                   ", because its new shards had not arrived"));
    }
    if (out.moments.empty())
        out.warnings = {cat("'", name, "' cannot be restored: a shard has no moment at that time")};
    return out;
}

bool ClusterArchive::is_news_due() const {
    constexpr uint64_t kSlackMs = 3000;
    const uint64_t now_ms = base::Clock::system().wall_ms();
    const auto is_due = [&](const stored::LastWrites& node) {
        return node.written_ms < wanted_ms() + kSlackMs && now_ms < node.next_ms + kSlackMs;
    };
    if (given_.wish.accepts_less || wanted_ms() > now_ms + kSlackMs) return false;
    return now_ms < wanted_ms() + kSlackMs || std::ranges::any_of(last_writes_, is_due);
}

Result<std::vector<ClusterArchive::Collection>> ClusterArchive::collections(const std::string& key,
                                                                            std::string_view only) {
    constexpr int kLooksMax = 130;  // a little more than the longest pause of a node
    for (int look = 1;; ++look) {
        GRAPE_ASSIGN(last_writes_, stored::read_last_writes(*given_.store, stop_));
        GRAPE_ASSIGN(std::vector<Collection> all, find_collections(key, only));
        const auto has_end = [](const Collection& each) { return each.ends_ms.has_value(); };
        if (std::ranges::none_of(all, has_end) || !is_news_due() || look == kLooksMax) return all;
        GRAPE_TRY(storage::objects::pause_for(500, stop_));
        parts_.clear();
    }
}

Result<std::vector<ClusterArchive::Collection>> ClusterArchive::find_collections(
    const std::string& key, std::string_view only) {
    GRAPE_ASSIGN(const std::optional<List> list, read_list(wanted_ms(), key));
    if (!list) {
        const auto former = stored::read_former_head(*given_.store, stop_);
        return Status::make_not_found(
            given_.store->address(), ": has no moment",
            given_.wish.wall_ms ? " up to that time" : " yet",
            former.ok() ? cat(", except those of the single database until ",
                              base::time_text(former->head.period.outline.end_ms()))
                        : "");
    }
    std::vector<Collection> out;
    for (const auto& [name, record] : list->records) {
        const auto is_wanted = [only](const JsonValue& each) { return each.as_string() == only; };
        if (!only.empty() && only != name &&
            std::ranges::none_of(record.find("aliases")->items(), is_wanted))
            continue;
        GRAPE_ASSIGN(out.emplace_back(),
                     find_collection({list->wall_ms, {{name, record}}}, name, key));
        for (const Part& part : parts_.at(kListShard)) {
            if (part.damage.ok()) continue;
            out.back().warnings.push_back(
                cat("'", name, "' may have other shards or settings, ",
                    "because the list of collections may be outdated: ", part.damage.message()));
        }
    }
    return out;
}

// Shards are archived only once they belong to a collection.
Result<std::optional<std::string>> ClusterArchive::check_list(const std::string& key) {
    GRAPE_ASSIGN(const std::optional<List> list, read_list(wanted_ms(), key));
    if (!list) return std::optional<std::string>();
    std::set<uint64_t> listed = {kListShard};
    for (const auto& [name, record] : list->records) {
        for (const JsonValue& each : record.find("shards")->items())
            listed.insert(each.as_unsigned());
    }
    const auto is_later = [&](const Part& part) {
        return part.begin_ms > list->wall_ms && part.begin_ms <= wanted_ms();
    };
    for (const uint64_t shard : shards()) {
        if (listed.contains(shard)) continue;
        GRAPE_ASSIGN(const std::span<const Part> parts, parts_of(shard));
        if (std::ranges::none_of(parts, is_later)) continue;
        return std::optional(
            cat("the list of collections is that of ", base::time_text(list->wall_ms),
                "; one that was created, split or restored since is missing or old"));
    }
    return std::optional<std::string>();
}

}  // namespace grape::engine::archive
