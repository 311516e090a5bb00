// Lets a provider of models compute the vectors of texts, by HTTP. It follows the same
// rules as grapedb/_providers.py. Thread-safe.
#pragma once

#include "core/embed/models.h"
#include "net/server/settings/settings.h"

namespace grape::net::server::call {

// Does nothing without `embedder.provider`. The settings must outlive the models.
base::Status add_provider(const settings::Settings& settings, embed::Models& models);

}  // namespace grape::net::server::call
