// Changes bytes of a valid payload file, below its checksums. Reading it may fail, but must not
// crash. Each three bytes give a place, counted from the end, and its value.
#include "core/index/field/memory_section.h"
#include "fuzz/target.h"
#include "storage/payloads/payload_writer.h"

namespace grape::storage::payloads {
namespace {

constexpr uint32_t kSampleRows = 450;

std::string sample_file() {
    index::field::MemorySectionWriter out;
    PayloadWriter writer(out);
    for (uint32_t row = 0; row < kSampleRows; row += 1 + row % 2 * (row / 200)) {
        const std::string payload = base::cat(std::string(row % 40, 'a'), "payload ", row);
        fuzz_check(writer.add(row, 1 + row % 3, payload).ok());
    }
    fuzz_check(writer.finish().ok());
    const std::shared_ptr<Blob> blob = out.take();
    return std::string(base::as_text(blob->read(0, blob->content_bytes())->bytes()));
}

// Returns whether all reads succeed.
bool read_file(const PayloadFile& file) {
    bool is_sound = true;
    const auto expect = [&is_sound](const base::Status& status) {
        fuzz_check(status.ok() || status.code() == base::Code::corrupt);
        is_sound = is_sound && status.ok();
    };
    for (uint32_t row = 0; row <= kSampleRows; ++row) {
        const auto entry = file.find(row);
        expect(entry.status());
        if (entry.ok() && *entry) expect(file.read(**entry).status());
    }
    expect(file.verify());
    return is_sound;
}

}  // namespace
}  // namespace grape::storage::payloads

GRAPE_FUZZ_TARGET(payload_file)(const uint8_t* data, size_t size) {
    namespace payloads = grape::storage::payloads;
    static const std::string sample = payloads::sample_file();
    std::string bytes = sample;
    for (size_t i = 0; i + 3 <= size; i += 3) {
        bytes[bytes.size() - 1 - grape::base::load_le<uint16_t>(data + i) % bytes.size()] =
            static_cast<char>(data[i + 2]);
    }
    const auto file = payloads::PayloadFile::open(
        std::make_shared<grape::index::field::MemorySectionBlob>(bytes), bytes.size());
    fuzz_check(file.ok() || file.status().code() == grape::base::Code::corrupt);
    fuzz_check((file.ok() && payloads::read_file(**file)) || size >= 3);
    return 0;
}
