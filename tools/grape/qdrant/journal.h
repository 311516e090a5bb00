// Journal: how far the copy of one collection has come, so that a repeated import continues it. The
// copy has a temporary name until it is complete, and the journals of all copies are points of one
// further collection. Not thread-safe.
//
// Invariants: a position is saved after the points before it, so it never claims too much.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "tools/grape/requests/session.h"

namespace grape::cli::qdrant {

inline constexpr const char* kJournalName = ".import";

struct Position {
    std::string settings;         // a hash; a copy continues only with the same ones
    uint64_t key = 0;             // index of the shard key
    std::string offset = "null";  // the first id of the next page, as JSON
    uint64_t read = 0, refused = 0;
    bool is_complete = false;  // and compared with the source
};

// Returns 16 hexadecimal digits, which are the same on all platforms.
std::string hash_of(std::string_view text);

class Journal {
  public:
    Journal(requests::Session& session, const std::string& collection);

    const std::string& temporary_name() const { return name_; }
    std::optional<Position> load();
    // `refusals` describe the points that were refused since the last call, and are included in
    // `position.refused`.
    void save(const Position& position, const std::vector<std::string>& refusals = {});
    std::vector<std::string> refusals();
    // Also deletes the temporary collection, and the collection of journals if this was the last.
    void erase();

  private:
    std::string refusal_ids(uint64_t count) const;
    support::Json request(std::string_view operation, std::string_view members);

    requests::Session& session_;
    const std::string name_;
};

}  // namespace grape::cli::qdrant
