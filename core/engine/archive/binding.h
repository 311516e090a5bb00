// Binding: what the directory of a database remembers of its archive, in the file ARCHIVE
// (docs/formats/directory.md#archive).
//
// Only the directory that wrote the file may use its address. Others are copies, and may come from
// a stranger.
//
// admit() is thread-safe. The other functions are for the opening.
#pragma once

#include <atomic>
#include <memory>
#include <string>

#include "core/base/mutex.h"
#include "core/base/path.h"

namespace grape::engine::archive {

// The value of the option `archive` that turns archiving off.
inline constexpr std::string_view kOff = "off";

class Binding {
  public:
    enum class Kind : uint8_t {
        unknown,  // there is no file
        none,     // archiving is off, or has never worked
        own,
        copy,   // the original has the archive
        moved,  // or copied from a place that cannot be asked
    };

    // The caller must hold the lock of the directory.
    static base::Result<std::unique_ptr<Binding>> read(const base::Path& directory);
    Kind kind() const { return kind_; }
    const std::string& address() const { return address_; }  // may be empty
    const std::string& original() const { return place_; }   // of a copy

    // Makes the directory own this address. An empty one turns archiving off.
    base::Status set(const std::string& address);
    // For a store that version 0.5 has archived, which did not remember where.
    void assume_archive() { kind_ = Kind::moved; }

    // For an opening without an archive: fails if commits would escape one.
    base::Status refusal() const;
    // The same before a commit. A copy that has one stays a copy when its original is gone.
    base::Status admit() GRAPE_EXCLUDES(mutex_);

  private:
    explicit Binding(base::Path directory) : directory_(std::move(directory)) {}
    base::Status decode(std::string_view bytes);
    base::Status write(const std::string& address, const std::string& place, bool is_copy) const;

    const base::Path directory_;
    Kind kind_ = Kind::unknown;
    std::string address_, place_;
    std::atomic<bool> is_changed_copy_{false};
    base::Mutex mutex_;  // held while admit() writes the file
};

}  // namespace grape::engine::archive
