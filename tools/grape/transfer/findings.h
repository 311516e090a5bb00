// Findings: what an import notices about its points, for its warnings. Not thread-safe.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "tools/grape/support/json.h"
#include "tools/grape/support/text.h"

namespace grape::cli::transfer {

struct Findings {
    static constexpr uint64_t sample_size = 1000;

    uint64_t without_vector = 0, sampled = 0;
    // The kinds of the values of each field, in the first payloads.
    std::map<std::string, std::set<std::string>> kinds;

    // The first field that is rounded.
    std::string rounded_field;

    std::vector<std::string> warnings() const {
        std::vector<std::string> out;
        if (!rounded_field.empty()) {
            out.push_back(support::cat("the field ", support::quote(rounded_field),
                                       " has numbers that are rounded to about 16 digits; "
                                       "--type '",
                                       rounded_field, "=text' keeps all digits"));
        }
        return out;
    }

    void note_kinds(const support::Json& payload) {
        if (sampled++ >= sample_size) return;
        for (const auto& [name, value] : payload.members()) {
            const char first = value.raw()[0];
            if (first == 'n' || first == '[') continue;  // filters treat an array as its elements
            kinds[name].insert(first == '"'                   ? "text"
                               : first == '{'                 ? "objects"
                               : first == 't' || first == 'f' ? "booleans"
                                                              : "numbers");
        }
    }

    // Returns a warning for each field that has a kind which it does not have in `stored`.
    std::vector<std::string> differences(const Findings& stored) const {
        std::vector<std::string> out;
        for (const auto& [name, own] : kinds) {
            const auto other = stored.kinds.find(name);
            if (other == stored.kinds.end()) continue;
            for (const std::string& kind : own) {
                if (other->second.contains(kind)) continue;
                out.push_back(support::cat(
                    "the field ", support::quote(name), " changes its type: it has ", kind,
                    " here, but ", support::join(other->second, " and "),
                    " in the collection; a filter finds only one type, so choose it with --type"));
            }
        }
        return out;
    }
};

}  // namespace grape::cli::transfer
