#include "tools/grape/support/embedder.h"

#include "tools/grape/support/failure.h"
#include "tools/grape/support/json.h"
#include "tools/grape/support/program.h"
#include "tools/grape/support/text.h"

namespace grape::cli::support {
namespace {

Failure failure(const std::string& what) {
    return Failure(Exit::invalid, cat("--embedder: ", what));
}

}  // namespace

std::string embed(const std::string& program, const std::string& text) {
    const std::optional<std::string> output = run_in_shell(program, cat("[", quote(text), "]\n"));
    if (!output) throw failure(cat("the program failed: ", program));
    const std::vector<Json> vectors = Json::or_null(*output).elements();
    if (vectors.size() != 1) {
        throw failure("the program must print a JSON array with one vector for each text");
    }
    return std::string(vectors[0].raw());
}

}  // namespace grape::cli::support
