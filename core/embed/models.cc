#include "core/embed/models.h"

#include "core/embed/bm25_embedder.h"

namespace grape::embed {

Models::Models() : embedders_{{std::string(kBm25), make_bm25_embedder()}} {}

base::Status Models::set(const std::string& model, std::shared_ptr<const Embedder> embedder) {
    if (request::without_version(model) == kBm25)
        return base::Status::make_invalid("model: '", model, "' is built in");
    const base::MutexLock lock(mutex_);
    // The old embedder is destroyed after the lock is released, because this may call the program.
    embedders_[model].swap(embedder);
    if (embedders_[model] == nullptr) embedders_.erase(model);
    return {};
}

std::shared_ptr<const Embedder> Models::find(const std::string& model) const {
    const base::MutexLock lock(mutex_);
    const auto found = embedders_.find(model);
    return found == embedders_.end() ? nullptr : found->second;
}

}  // namespace grape::embed
