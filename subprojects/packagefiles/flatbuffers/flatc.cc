// The main function of a flatc with only the generators that Grape and its tests call: --cpp,
// --binary and --json.
#include <flatbuffers/flatc.h>
#include <idl_gen_binary.h>
#include <idl_gen_cpp.h>
#include <idl_gen_text.h>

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

// The generator for C++ refers to this, for the option --grpc.
bool flatbuffers::GenerateCppGRPC(const Parser&, const std::string&, const std::string&) {
    return false;
}

int main(int count, const char** arguments) {
    using flatbuffers::FlatCompiler;
    FlatCompiler::InitParams settings;
    settings.warn_fn = [](const FlatCompiler*, const std::string& text, bool) {
        flatbuffers::LogCompilerWarn(text);
    };
    settings.error_fn = [](const FlatCompiler*, const std::string& text, bool, bool) {
        flatbuffers::LogCompilerError(text);
    };
    FlatCompiler compiler(settings);
    compiler.RegisterCodeGenerator({"c", "cpp", "", ""}, flatbuffers::NewCppCodeGenerator());
    compiler.RegisterCodeGenerator({"b", "binary", "", ""}, flatbuffers::NewBinaryCodeGenerator());
    compiler.RegisterCodeGenerator({"t", "json", "", ""}, flatbuffers::NewTextCodeGenerator());
    return compiler.Compile(compiler.ParseFromCommandLineArguments(count, arguments));
}
