// The spellings of UUIDs in keyword indexes. All spellings of a UUID are equal in filters, but a
// keyword index stores strings unchanged. Each segment therefore records which spellings it
// contains, and a match looks up only those; usually there is one. Thread-safe: pure functions.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "core/payload/point_id.h"

namespace grape::index::field {

// A set of spellings, stored in files. Bits 0 to 3 mean lower case: with hyphens, without them, in
// braces, and after `urn:uuid:`. Bits 4 to 7 mean the same forms with digits in upper case.
using UuidSpellings = uint8_t;
inline constexpr UuidSpellings kAllUuidSpellings = 0xFF;

// Returns the bit of the text's spelling, or 0 if it is not a UUID.
UuidSpellings uuid_spelling_of(std::string_view text);
// Whether the text is a UUID with digits in both cases. There are too many such spellings to look
// them up, so a keyword index does not store them.
bool is_mixed_case_uuid(std::string_view text);
// Appends the UUID in each of the spellings.
void spell_uuid(const payload::UuidBytes& uuid, UuidSpellings spellings,
                std::vector<std::string>& out);

}  // namespace grape::index::field
