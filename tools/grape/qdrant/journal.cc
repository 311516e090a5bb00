#include "tools/grape/qdrant/journal.h"

#include "tools/grape/input/qdrant_server.h"
#include "tools/grape/support/text.h"

namespace grape::cli::qdrant {

using support::cat;
using support::Json;
using support::quote;

// FNV-1a.
std::string hash_of(std::string_view text) {
    uint64_t hash = 0xCBF29CE484222325;
    for (const char each : text) hash = (hash ^ static_cast<uint8_t>(each)) * 0x100000001B3;
    std::string digits;
    for (int shift = 60; shift >= 0; shift -= 4) digits += "0123456789abcdef"[hash >> shift & 15];
    return digits;
}

Journal::Journal(requests::Session& session, const std::string& collection)
    : session_(session), name_(cat(kJournalName, "-", hash_of(collection))) {}

std::optional<Position> Journal::load() {
    if (!session_.has_collection(kJournalName)) return std::nullopt;
    const std::vector<Json> found =
        request("get_points", cat("\"ids\":[", quote(name_), "]")).elements();
    if (found.empty()) return std::nullopt;
    const Json saved = found[0]["payload"];
    return Position{saved["settings"].text(),  saved["key"].number(),
                    saved["offset"].text(),    saved["read"].number(),
                    saved["refused"].number(), saved["complete"].boolean()};
}

void Journal::save(const Position& position, const std::vector<std::string>& refusals) {
    if (!session_.has_collection(kJournalName))
        session_.rest("PUT", input::collection_path(kJournalName), R"({"vectors":{}})");
    std::string points = cat(R"({"vector":{},"id":)", quote(name_), R"(,"payload":{"settings":)",
                             quote(position.settings), ",\"key\":", position.key,
                             ",\"offset\":", quote(position.offset), ",\"read\":", position.read,
                             ",\"refused\":", position.refused,
                             ",\"complete\":", position.is_complete ? "true" : "false", "}}");
    uint64_t number = position.refused - refusals.size();
    for (const std::string& each : refusals) {
        points += cat(R"(,{"vector":{},"id":)", quote(cat(name_, "/", number++)),
                      R"(,"payload":{"text":)", support::quote_any(each), "}}");
    }
    request("upsert_points", cat("\"points\":[", points, "]"));
}

std::vector<std::string> Journal::refusals() {
    std::vector<std::string> texts;
    const uint64_t count = load().value_or(Position()).refused;
    if (count == 0) return texts;
    for (const Json& point :
         request("get_points", cat("\"ids\":[", refusal_ids(count).substr(1), "]")).elements())
        texts.push_back(point["payload"]["text"].text());
    return texts;
}

// The journal goes first: a complete one without its collection means that the copy has its name.
void Journal::erase() {
    if (const std::optional<Position> saved = load()) {
        request("delete_points",
                cat("\"points\":[", quote(name_), refusal_ids(saved->refused), "]"));
    }
    session_.request(requests::request_text("delete_collection", name_));
    if (session_.has_collection(kJournalName) && request("count_points", "")["count"].number() == 0)
        request("delete_collection", "");
}

// Each has a comma before it.
std::string Journal::refusal_ids(uint64_t count) const {
    std::string ids;
    for (uint64_t i = 0; i < count; ++i) ids += cat(",\"", name_, "/", i, "\"");
    return ids;
}

Json Journal::request(std::string_view operation, std::string_view members) {
    return session_.request(requests::request_text(operation, kJournalName, members));
}

}  // namespace grape::cli::qdrant
