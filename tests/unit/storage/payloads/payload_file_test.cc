// Tests payload files against a map, and the example in their page.
#include <gtest/gtest.h>

#include <map>
#include <random>

#include "core/index/field/memory_section.h"
#include "storage/payloads/payload_writer.h"
#include "tests/support/format_page.h"
#include "tests/unit/source_root.h"

namespace grape::storage::payloads {
namespace {

using Payloads = std::map<uint32_t, std::pair<uint64_t, std::string>>;  // with their versions

std::shared_ptr<Blob> blob_with(const Payloads& payloads) {
    index::field::MemorySectionWriter out;
    PayloadWriter writer(out);
    for (const auto& [row, each] : payloads)
        EXPECT_TRUE(writer.add(row, each.first, each.second).ok());
    EXPECT_TRUE(writer.finish().ok());
    return out.take();
}

// Words repeat from payload to payload, and other bytes do not.
std::string random_payload(std::mt19937_64& random, size_t size) {
    std::string out;
    while (out.size() < size) {
        if (random() % 4 == 0) out += static_cast<char>(random());
        out += base::cat(" the word ", random() % 50);
    }
    return out.substr(0, size);
}

TEST(PayloadFile, agrees_with_a_map) {
    for (uint64_t seed = 0; seed < 40; ++seed) {
        SCOPED_TRACE(base::cat("seed ", seed));
        std::mt19937_64 random(seed);
        const size_t count = std::array{1U, 2U, 255U, 256U, 257U, 512U, 1500U}[seed % 7];
        const uint64_t gap_max = 1 + seed % 3 * 4, size_max = seed % 2 == 0 ? 40 : 1200;
        Payloads payloads;
        for (uint32_t row = seed % 5 == 0 ? 0 : 1000; payloads.size() < count;) {
            const size_t size = random() % 400 == 0 ? 100'000 : random() % size_max;
            payloads[row] = {random() >> (seed % 64), random_payload(random, size)};
            row += static_cast<uint32_t>(1 + random() % gap_max);
        }
        const std::shared_ptr<Blob> blob = blob_with(payloads);
        const auto file = PayloadFile::open(blob, blob->content_bytes()).value();
        ASSERT_TRUE(file->verify().ok());
        ASSERT_EQ(file->count(), count);
        for (uint32_t row = 0; row < payloads.rbegin()->first + 3; ++row) {
            const std::optional<PayloadEntry> entry = file->find(row).value();
            ASSERT_EQ(entry.has_value(), payloads.contains(row)) << row;
            if (!entry) continue;
            ASSERT_EQ(std::pair(entry->version, file->read(*entry).value()), payloads[row]) << row;
            ASSERT_TRUE(file->bounds().contains(row, entry->version));
        }
    }
}

TEST(PayloadFile, stores_once_what_payloads_share) {
    std::mt19937_64 random(1);
    std::string shared(200, ' ');
    for (char& each : shared) each = static_cast<char>(random());
    Payloads payloads;
    for (uint32_t row = 0; row < 5000; ++row) payloads[row] = {1, base::cat(shared, row)};
    EXPECT_LT(blob_with(payloads)->content_bytes(), 5000 * shared.size() / 3);
}

TEST(PayloadFile, is_shown_in_its_page) {
    const std::string oak = "\x18\x01\x04\x04word\x03oak";
    const auto blob = blob_with({{4, {7, oak}}, {6, {9, std::string("\x18\0", 2)}}});
    testing_support::expect_dump(source_root() + "/docs/formats/payload_file.md", "payload file",
                                 base::as_text(blob->read(0, blob->content_bytes())->bytes()));
}

}  // namespace
}  // namespace grape::storage::payloads
