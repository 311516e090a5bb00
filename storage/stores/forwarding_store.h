// ForwardingStore: passes each call to another store, unless a subclass overrides it. Thread-safe.
#pragma once

#include <memory>

#include "storage/store.h"

namespace grape::storage::stores {

class ForwardingStore : public Store {
  public:
    explicit ForwardingStore(std::unique_ptr<Store> inner)
        : owned_(std::move(inner)), inner_(owned_.get()) {}
    // `inner` must outlive this object.
    explicit ForwardingStore(Store& inner) : inner_(&inner) {}

    base::Result<std::optional<std::string>> get(std::string_view key) const override {
        return inner_->get(key);
    }
    std::unique_ptr<Iterator> iterate(std::string_view prefix) const override {
        return inner_->iterate(prefix);
    }
    std::unique_ptr<Iterator> iterate_remains(std::string_view prefix) const override {
        return inner_->iterate_remains(prefix);
    }
    base::Result<std::optional<std::string>> last_key(std::string_view prefix) const override {
        return inner_->last_key(prefix);
    }
    base::Result<uint64_t> estimate_bytes(std::string_view prefix) const override {
        return inner_->estimate_bytes(prefix);
    }
    base::Status write(const WriteBatch& batch, Sync sync) override {
        return inner_->write(batch, sync);
    }
    base::Status sync() override { return inner_->sync(); }
    base::Status settle() override { return inner_->settle(); }
    base::Result<std::optional<std::string>> compact(std::string_view first, std::string_view end,
                                                     uint32_t dead_percent) override {
        return inner_->compact(first, end, dead_percent);
    }
    base::Result<std::vector<uint64_t>> unused_files() override { return inner_->unused_files(); }
    base::Status forget_deleted_keys() override { return inner_->forget_deleted_keys(); }
    base::Status health() const override { return inner_->health(); }
    base::Status prepare_for_data() override { return inner_->prepare_for_data(); }
    base::Status check_intact(std::string_view prefix) const override {
        return inner_->check_intact(prefix);
    }
    void forget_lost(std::string_view prefix) override { inner_->forget_lost(prefix); }
    base::Status verify_files(
        const std::function<base::Status(const base::Status&)>& report) const override {
        return inner_->verify_files(report);
    }
    size_t memory_bytes() const override { return inner_->memory_bytes(); }

  protected:
    Store& inner() const { return *inner_; }

  private:
    const std::unique_ptr<Store> owned_;
    Store* const inner_;
};

}  // namespace grape::storage::stores
