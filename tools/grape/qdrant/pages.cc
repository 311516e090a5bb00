#include "tools/grape/qdrant/pages.h"

#include <algorithm>
#include <map>
#include <span>
#include <utility>

#include "tools/grape/support/text.h"

namespace grape::cli::qdrant {
namespace {

using support::cat;
using support::Exit;
using support::Failure;
using support::Json;
using support::quote;

constexpr uint64_t kPageBytes = 16u << 20;
constexpr uint64_t kFirstPagePoints = 4, kGrowthMax = 4;

// Reads pages of about kPageBytes. A page that fails may have taken too long, or cost more than a
// rate limit allows at all, so each further attempt asks for half as many points.
class PageReader {
  public:
    PageReader(Copy& copy, bool is_whole)
        : copy_(copy),
          parts_(is_whole ? "true" : "false"),
          limit_(std::min(kFirstPagePoints, copy.target.page_max)) {}

    // Advances `offset`, to null after the last page. The result is valid until the server's next
    // request.
    std::vector<Json> read(const std::string& shard_key, std::string& offset) {
        const auto body = [&](unsigned failures) {
            if (failures != 0) limit_ = (limit_ + 1) / 2;
            return cat(body_for(shard_key), "\"with_payload\":", parts_,
                       ",\"with_vector\":", parts_, ",\"limit\":", limit_, ",\"offset\":", offset,
                       "}");
        };
        Json points, next;
        for (const auto& [name, value] :
             copy_.server.request(copy_.target.source + "/points/scroll", body).members()) {
            if (name == "points") points = value;
            if (name == "next_page_offset") next = value;
        }
        if (!points.is(base::JsonKind::array)) throw Failure(Exit::io, "a page has no points");
        if (next.raw() == offset && offset != "null")
            throw Failure(Exit::io, "the server repeats a page of points");
        offset = next.raw();
        std::vector<Json> found = points.elements();
        if (!found.empty()) {
            limit_ = std::clamp<uint64_t>(kPageBytes * found.size() / points.raw().size(), 1,
                                          std::min(kGrowthMax * limit_, copy_.target.page_max));
        }
        return found;
    }

  private:
    Copy& copy_;
    const std::string_view parts_;
    uint64_t limit_;
};

class PageWriter {
  public:
    PageWriter(Copy& copy, const std::string& shard_key) : copy_(copy), shard_key_(shard_key) {}

    void write(const std::vector<Json>& points) {
        if (copy_.target.key_field.empty()) return write_in_parts(points);
        const std::map<std::string, std::string> taken = keys_of_stored(points);
        std::vector<std::string> texts;
        for (const Json& point : points) {
            const auto found = taken.find(std::string(point["id"].raw()));
            if (found != taken.end() && found->second != shard_key_) {
                refuse(point, cat("the shard key ", found->second,
                                  " has this id too; --split-shard-keys keeps both"));
            } else if (std::optional<std::string> text = with_key(point)) {
                texts.push_back(*std::move(text));
            }
        }
        std::vector<Json> changed;
        for (const std::string& text : texts) changed.push_back(Json::of(text));
        write_in_parts(changed);
    }

    std::vector<std::string> refusals;

  private:
    // Halves what is too large or refused, so that single points remain.
    void write_in_parts(std::span<const Json> points) {
        if (points.empty()) return;
        uint64_t bytes = 0;
        for (const Json& each : points) bytes += each.raw().size();
        if (points.size() == 1 || bytes <= 2 * kPageBytes) {
            const std::optional<std::string> refusal = copy_.session.refusal_of(
                "PUT", copy_.path() + "/points",
                cat(body_for(copy_.target.keeps_keys ? shard_key_ : ""), "\"points\":[",
                    support::join(points, ",", &Json::raw), "]}"));
            if (!refusal) return;
            if (points.size() == 1) return refuse(points[0], *refusal);
        }
        write_in_parts(points.first(points.size() / 2));
        write_in_parts(points.subspan(points.size() / 2));
    }

    void refuse(const Json& point, std::string reason) {
        // The position in a request of one point would only confuse.
        for (const std::string_view place : {"points[0].", "points[0]: "}) {
            if (const size_t at = reason.find(place); at != reason.npos)
                reason.erase(0, at + place.size());
        }
        std::string text =
            cat("point ", point["id"].raw(), shard_key_.empty() ? "" : " of the shard key ",
                shard_key_, ": ", reason);
        if (!copy_.options.skips_refused)
            throw Failure(Exit::invalid, text + " (--skip-refused continues without such points)");
        refusals.push_back(std::move(text));
    }

    // Returns the shard key of each id that the copy already has.
    std::map<std::string, std::string> keys_of_stored(const std::vector<Json>& points) {
        std::map<std::string, std::string> keys;
        if (copy_.position.key == 0 || points.empty()) return keys;
        const std::string& field = copy_.target.key_field;
        const std::string ids =
            support::join(points, ",", [](const Json& each) { return each["id"].raw(); });
        const std::string body = cat("{\"ids\":[", ids, "],\"with_payload\":[", quote(field), "]}");
        for (const Json& each :
             copy_.session.rest("POST", copy_.path() + "/points", body).elements())
            keys.emplace(each["id"].raw(), each["payload"][field].raw());
        return keys;
    }

    std::optional<std::string> with_key(const Json& point) {
        const std::string& field = copy_.target.key_field;
        std::string payload = cat(quote(field), ":", shard_key_);
        for (const auto& [name, value] : point["payload"].members()) {
            if (name != field) {
                payload += cat(",", quote(name), ":", value.raw());
            } else if (value.raw() != shard_key_) {
                refuse(point, cat("its payload has another value at '", field, "'"));
                return std::nullopt;
            }
        }
        return cat("{\"id\":", point["id"].raw(), ",\"vector\":", point["vector"].raw(),
                   ",\"payload\":{", payload, "}}");
    }

    Copy& copy_;
    const std::string& shard_key_;
};

}  // namespace

void copy_points(Copy& copy, uint64_t total, support::Progress& progress) {
    PageReader reader(copy, true);
    for (Position& at = copy.position; at.key < copy.target.shard_keys.size();) {
        const std::string& shard_key = copy.target.shard_keys[static_cast<size_t>(at.key)];
        const std::vector<Json> points = reader.read(shard_key, at.offset);
        PageWriter writer(copy, shard_key);
        writer.write(points);
        at.read += points.size();
        at.refused += writer.refusals.size();
        if (at.offset == "null") ++at.key;
        copy.journal.save(at, writer.refusals);
        progress.update(at.read, total == 0 ? -1
                                            : std::min(1.0, static_cast<double>(at.read) /
                                                                static_cast<double>(total)));
    }
}

uint64_t count_source(Copy& copy) {
    uint64_t count = 0;
    PageReader ids(copy, false);
    for (const std::string& shard_key : copy.target.shard_keys) {
        // Strict mode may forbid an exact count, and that of a large shard may never be in time.
        const Json exact = copy.server.try_once(copy.target.source + "/points/count",
                                                body_for(shard_key) + "\"exact\":true}")["count"];
        if (exact.is(base::JsonKind::integer)) {
            count += exact.number();
            continue;
        }
        std::string offset = "null";
        do {
            count += ids.read(shard_key, offset).size();
        } while (offset != "null");
    }
    return count;
}

}  // namespace grape::cli::qdrant
