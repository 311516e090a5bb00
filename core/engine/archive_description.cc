#include "core/engine/archive_description.h"

#include "core/base/datetime.h"
#include "core/engine/cluster_archive.h"
#include "storage/archive/moments.h"
#include "storage/archive/verify.h"

namespace grape::engine::archive {

using base::JsonWriter;
using base::Result;
using base::Status;
namespace stored = storage::archive;

namespace {

void write_moment(JsonWriter& out, std::string_view name, const stored::Moment& moment) {
    out.key(name).begin_object().key("commit").value(moment.commit);
    out.key("time").value(std::string_view(base::time_text(moment.wall_ms))).end_object();
}

void write_span(JsonWriter& out, const stored::Span& span, std::optional<uint64_t> shard = {}) {
    out.begin_object();
    if (shard) out.key("shard").value(*shard);
    write_moment(out, "first", span.first);
    write_moment(out, "last", span.last);
    out.end_object();
}

void write_texts(JsonWriter& out, std::string_view name, const std::vector<std::string>& texts) {
    out.key(name).begin_array();
    for (const std::string_view each : texts) out.value(each);
    out.end_array();
}

Status add_verified(const Address& address, const stored::Head& head, const std::string& user_key,
                    stored::Verified& sum) {
    GRAPE_ASSIGN(const auto keys, stored::unseal(head, address.store->address(), user_key));
    GRAPE_ASSIGN(const stored::Verified own, stored::verify(address.store, head, keys, {}));
    sum.objects += own.objects;
    sum.bytes += own.bytes;
    sum.problems.insert(sum.problems.end(), own.problems.begin(), own.problems.end());
    return {};
}

// `verified` is null unless the objects should be checked.
Status describe_database(const Address& given, const std::string& user_key, JsonWriter& out,
                         stored::Verified* verified) {
    GRAPE_ASSIGN(const stored::StoredHead newest,
                 stored::read_head_for(given.wish, *given.store, {}));
    const stored::Head& head = newest.head;
    Result<std::vector<stored::Outline>> all = stored::list_periods(*given.store, head, {});
    if (all.status().code() == base::Code::unsupported) all = std::vector{head.period.outline};
    GRAPE_TRY(all.status());
    out.key("encrypted").value(head.key_check != 0).key("spans").begin_array();
    for (const stored::Span& each : stored::spans_of(*all)) write_span(out, each);
    out.end_array().key("closed").value(head.is_closed);
    if (!all->empty())
        out.key("until").value(std::string_view(base::time_text(all->back().end_ms())));
    return verified != nullptr ? add_verified(given, head, user_key, *verified) : Status();
}

Status describe_collections(ClusterArchive& archive, const std::string& user_key, JsonWriter& out,
                            stored::Verified* verified) {
    const auto collections = archive.collections(user_key);
    if (verified != nullptr && collections.status().code() == base::Code::corrupt) {
        if (verified->problems.empty())
            verified->problems.push_back(collections.status().message());
        return {};
    }
    GRAPE_TRY(collections.status());
    out.key("collections").begin_array();
    for (const ClusterArchive::Collection& each : *collections) {
        out.begin_object().key("name").value(std::string_view(each.name));
        for (const char* const member : {"aliases", "shards"})
            out.key(member).value(*each.record.find(member));
        if (each.ends_ms) out.key("ends").value(std::string_view(base::time_text(*each.ends_ms)));
        write_texts(out.key("complete").value(!each.moments.empty()), "warnings", each.warnings);
        out.end_object();
        if (verified == nullptr) continue;
        verified->problems.insert(verified->problems.end(), each.warnings.begin(),
                                  each.warnings.end());
    }
    GRAPE_ASSIGN(const std::optional<std::string> warning, archive.check_list(user_key));
    write_texts(out.end_array(), "warnings",
                warning ? std::vector{*warning} : std::vector<std::string>());
    return {};
}

Status describe_former(const Address& given, const std::string& user_key, JsonWriter& out,
                       stored::Verified* verified) {
    const Result<stored::StoredHead> former = stored::read_former_head(*given.store, {});
    const bool is_damaged = former.status().code() == base::Code::corrupt;
    if (is_damaged && verified != nullptr) verified->problems.push_back(former.status().message());
    if (is_damaged || former.status().code() == base::Code::not_found) return {};
    GRAPE_TRY(former.status());
    GRAPE_ASSIGN(const auto periods, stored::list_periods(*given.store, former->head, {}));
    for (const stored::Span& each : stored::spans_of(periods)) write_span(out, each);
    return verified != nullptr ? add_verified(given, former->head, user_key, *verified) : Status();
}

Status describe_cluster(ClusterArchive& archive, const std::string& user_key, JsonWriter& out,
                        stored::Verified* verified) {
    bool is_encrypted = false;
    uint64_t newest_ms = 0;
    out.key("cluster").value(true).key("spans").begin_array();
    GRAPE_TRY(describe_former(archive.address(), user_key, out, verified));
    for (const uint64_t shard : archive.shards()) {
        GRAPE_ASSIGN(const auto parts, archive.parts_of(shard));
        for (const ClusterArchive::Part& part : parts) {
            if (verified != nullptr && !part.damage.ok())
                verified->problems.push_back(part.damage.message());
            for (const stored::Span& each : part.spans) write_span(out, each, shard);
            if (!part.spans.empty())
                newest_ms = std::max(newest_ms, part.spans.back().last.wall_ms);
            is_encrypted = is_encrypted || part.head.key_check != 0;
            if (verified != nullptr && !part.spans.empty())
                GRAPE_TRY(add_verified(part.store, part.head, user_key, *verified));
        }
    }
    out.end_array().key("encrypted").value(is_encrypted);
    const uint64_t wall_ms = archive.address().wish.wall_ms.value_or(newest_ms);
    out.key("at").value(std::string_view(base::time_text(wall_ms)));
    if (is_encrypted && user_key.empty()) return {};
    return describe_collections(archive, user_key, out, verified);
}

}  // namespace

Result<std::string> describe(const std::string& address, const std::string& user_key,
                             bool verifies) {
    GRAPE_ASSIGN(const Address given,
                 Address::read(address, Address::Use::read, base::Clock::system().wall_ms()));
    GRAPE_ASSIGN(std::optional<ClusterArchive> cluster, ClusterArchive::open(address));
    std::string json;
    JsonWriter out(json);
    out.begin_object().key("address").value(std::string_view(given.store->address()));
    stored::Verified sum;
    stored::Verified* const verified = verifies ? &sum : nullptr;
    GRAPE_TRY(cluster ? describe_cluster(*cluster, user_key, out, verified)
                      : describe_database(given, user_key, out, verified));
    if (verifies) {
        out.key("objects").value(sum.objects).key("bytes").value(sum.bytes);
        write_texts(out, "problems", sum.problems);
    }
    out.end_object();
    return json;
}

}  // namespace grape::engine::archive
