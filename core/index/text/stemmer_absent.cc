// Takes the place of stemmer.cc in a build without stemmers. No Stemmer can be made there, so
// nothing calls stem().
#include "core/index/text/stemmer.h"

namespace grape::index::text {

base::Result<std::shared_ptr<const Stemmer>> Stemmer::make(std::string_view) {
    return base::Status::make_unsupported(
        "stemmer: this build of Grape has no stemmers; they need the build option "
        "-Dstemmers=enabled");
}

Stemmer::~Stemmer() = default;

void Stemmer::stem(std::string&) const {}

}  // namespace grape::index::text
