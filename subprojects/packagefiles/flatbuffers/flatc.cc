// The main function of a flatc with only the generators that Grape and its tests call: --cpp,
// --binary and --json.
#include <flatbuffers/flatc.h>

#include <array>
#include <cstdio>
#include <cstdlib>
#include <string>

void flatbuffers::LogCompilerWarn(const std::string& warn) {
    std::fprintf(stderr, "flatc: warning: %s\n", warn.c_str());
}

void flatbuffers::LogCompilerError(const std::string& err) {
    std::fprintf(stderr, "flatc: error: %s\n", err.c_str());
    std::exit(EXIT_FAILURE);
}

int main(int count, const char** arguments) {
    using flatbuffers::FlatCompiler;
    using flatbuffers::IDLOptions;
    const auto generator = [](FlatCompiler::Generator::GenerateFn function,
                              IDLOptions::Language language, const char* letter, const char* name) {
        const bool is_schema_only = language == IDLOptions::kCpp;
        const flatbuffers::FlatCOption option{letter, name, "", ""};
        return FlatCompiler::Generator{function, name,    is_schema_only, nullptr, language,
                                       option,   nullptr, nullptr,        nullptr};
    };
    const std::array<FlatCompiler::Generator, 3> generators = {
        generator(flatbuffers::GenerateCPP, IDLOptions::kCpp, "c", "cpp"),
        generator(flatbuffers::GenerateBinary, IDLOptions::kBinary, "b", "binary"),
        generator(flatbuffers::GenerateTextFile, IDLOptions::kJson, "t", "json")};

    FlatCompiler::InitParams settings;
    settings.generators = generators.data();
    settings.num_generators = generators.size();
    settings.warn_fn = [](const FlatCompiler*, const std::string& text, bool) {
        flatbuffers::LogCompilerWarn(text);
    };
    settings.error_fn = [](const FlatCompiler*, const std::string& text, bool, bool) {
        flatbuffers::LogCompilerError(text);
    };
    return FlatCompiler(settings).Compile(count, arguments);
}
