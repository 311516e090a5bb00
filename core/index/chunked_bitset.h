// ChunkedBitset: a set of 32-bit numbers with cheap copies. Copies share chunks of 32,768 bits;
// changing a set copies only the chunk that changes. Empty chunks take no memory.
// Invariants: after a set is copied, changes to either copy use a new `writer` number (see
// base/radix.h). With the old number, they would change both copies. Not thread-safe: several
// threads may read a set only while no thread changes it. Different copies can be used by different
// threads.
#pragma once

#include <array>
#include <cstdint>
#include <memory>
#include <vector>

namespace grape::index {

class ChunkedBitset {
  public:
    static constexpr uint32_t kChunkBits = 32768;

    bool test(uint32_t bit) const {
        const size_t chunk = bit / kChunkBits;
        if (chunk >= chunks_.size() || chunks_[chunk] == nullptr) return false;
        const uint32_t offset = bit % kChunkBits;
        return (chunks_[chunk]->words[offset / 64] >> (offset % 64) & 1) != 0;
    }
    // Returns true if the bit was not set before.
    bool set(uint32_t bit, uint64_t writer) {
        const size_t index = bit / kChunkBits;
        if (index >= chunks_.size()) chunks_.resize(index + 1);
        std::shared_ptr<Chunk>& chunk = chunks_[index];
        if (chunk == nullptr) {
            chunk = std::make_shared<Chunk>();
            chunk->writer = writer;
        } else if (chunk->writer != writer) {
            chunk = std::make_shared<Chunk>(*chunk);
            chunk->writer = writer;
        }
        const uint32_t offset = bit % kChunkBits;
        uint64_t& word = chunk->words[offset / 64];
        const uint64_t mask = uint64_t{1} << (offset % 64);
        if ((word & mask) != 0) return false;
        word |= mask;
        ++count_;
        return true;
    }
    // The bits from 64 * `index` on.
    uint64_t word(size_t index) const {
        const size_t chunk = index / (kChunkBits / 64);
        if (chunk >= chunks_.size() || chunks_[chunk] == nullptr) return 0;
        return chunks_[chunk]->words[index % (kChunkBits / 64)];
    }
    uint32_t count() const { return count_; }
    bool empty() const { return count_ == 0; }

  private:
    struct Chunk {
        uint64_t writer = 0;
        std::array<uint64_t, kChunkBits / 64> words{};
    };
    std::vector<std::shared_ptr<Chunk>> chunks_;
    uint32_t count_ = 0;
};

}  // namespace grape::index
