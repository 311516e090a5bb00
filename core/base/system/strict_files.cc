#include "core/base/system/strict_files.h"

#include <algorithm>
#include <atomic>
#include <cerrno>
#include <cstdio>
#include <cstdlib>
#include <new>

#include "core/base/system/process.h"

namespace grape::base::system::strict {
namespace {

struct Use {
    enum class Kind : uint8_t { open, mapped, shared_lock, exclusive_lock } kind;
    uintptr_t owner;  // a handle, or the address of a mapping
    uint64_t device, number;
    Range range;
};

// Tests make allocations fail and fork, so the table has a fixed size, and a child can take over
// its lock: that holds the id of the process.
constexpr size_t kUsesMax = 1u << 16;
constinit Use uses[kUsesMax] = {};
constinit size_t use_count = 0;
constinit std::atomic<int> table_holder = 0;

class Table {
  public:
    Table() {
        const int self = process_id();
        while (table_holder.exchange(self, std::memory_order_acquire) == self) {
        }
    }
    ~Table() { table_holder.store(0, std::memory_order_release); }
    Table(const Table&) = delete;
    Table& operator=(const Table&) = delete;
};

uintptr_t owner_of(Handle handle) {
    return static_cast<uintptr_t>(handle);
}

void add_use(Use::Kind kind, Handle handle, uintptr_t owner, Range range = {}) {
    Attributes file;
    if (!is_on() || read_attributes(handle, file) != 0) return;
    const Use use = {kind, owner, file.device, file.number, range};
    const Table table;
    if (use_count < kUsesMax) uses[use_count++] = use;
}

template <typename Matches>
void remove_uses(const Matches& matches) {
    if (!is_on()) return;
    const Table table;
    use_count = static_cast<size_t>(std::remove_if(uses, uses + use_count, matches) - uses);
}

template <typename Matches>
bool has_use(const Attributes& file, const Matches& matches) {
    const Table table;
    return std::any_of(uses, uses + use_count, [&](const Use& use) {
        return use.device == file.device && use.number == file.number && matches(use);
    });
}

bool is_in_use(Name name, bool counts_itself) {
    Attributes file;
    if (read_attributes(name, file, false) != 0) return false;
    if (counts_itself && has_use(file, [](const Use&) { return true; })) return true;
    Handle directory = kNoHandle;
    if (file.kind != Attributes::Kind::directory || open(name, Access::directory, directory) != 0)
        return false;
    bool is_used = false;
    try {
        std::vector<std::string> entries;
        list(name, entries);
        for (const std::string& entry : entries)
            is_used = is_used || is_in_use({directory, entry.c_str()}, true);
    } catch (const std::bad_alloc&) {
        is_used = false;  // the test is about something else
    }
    close(directory);
    return is_used;
}

int refuse(const char* what, const char* name, int error) {
    static_cast<void>(std::fprintf(stderr, "strict file mode: refused to %s %s\n", what, name));
    return error;
}

uint64_t end_of(Range range) {
    return range.length == 0 ? UINT64_MAX : range.offset + range.length;
}

}  // namespace

bool is_on() {
#ifdef GRAPE_WITH_STRICT_FILES
    static const bool is_set = [] {
        const char* const value = std::getenv("GRAPE_STRICT_FILES");
        return value != nullptr && std::string_view(value) == "1";
    }();
    return is_set;
#else
    return false;
#endif
}

void note_open(Handle handle) {
    add_use(Use::Kind::open, handle, owner_of(handle));
}

void note_closed(Handle handle) {
    remove_uses([handle](const Use& use) { return use.owner == owner_of(handle); });
}

void note_mapped(Handle handle, const void* data) {
    add_use(Use::Kind::mapped, handle, reinterpret_cast<uintptr_t>(data));
}

void note_unmapped(const void* data) {
    remove_uses([data](const Use& use) { return use.owner == reinterpret_cast<uintptr_t>(data); });
}

void note_lock(Handle handle, Lock kind, Range range) {
    if (kind == Lock::shared) add_use(Use::Kind::shared_lock, handle, owner_of(handle), range);
    if (kind == Lock::exclusive)
        add_use(Use::Kind::exclusive_lock, handle, owner_of(handle), range);
    if (kind != Lock::none) return;
    remove_uses([&](const Use& use) {
        return use.owner == owner_of(handle) && use.kind >= Use::Kind::shared_lock &&
               use.range.offset == range.offset && use.range.length == range.length;
    });
}

int check_removal(Name name) {
    return is_on() && is_in_use(name, true) ? refuse("delete or replace", name.path, EBUSY) : 0;
}

int check_move(Name name) {
    return is_on() && is_in_use(name, false) ? refuse("rename", name.path, EACCES) : 0;
}

int check_truncation(Handle handle) {
    Attributes file;
    if (!is_on() || read_attributes(handle, file) != 0) return 0;
    const bool is_mapped =
        has_use(file, [](const Use& use) { return use.kind == Use::Kind::mapped; });
    return is_mapped ? refuse("truncate", "a mapped file", EBUSY) : 0;
}

// A shared lock keeps even its own handle from writing.
int check_transfer(Handle handle, Range range, bool writes) {
    Attributes file;
    if (!is_on() || range.length == 0 || read_attributes(handle, file) != 0) return 0;
    const bool is_locked = has_use(file, [&](const Use& use) {
        const bool excludes = use.kind == Use::Kind::exclusive_lock
                                  ? use.owner != owner_of(handle)
                                  : use.kind == Use::Kind::shared_lock && writes;
        return excludes && range.offset < end_of(use.range) && use.range.offset < end_of(range);
    });
    return is_locked ? refuse("access", "locked bytes", EAGAIN) : 0;
}

}  // namespace grape::base::system::strict
