// Arguments and options that several commands share, and the commands that are defined in
// point_commands.cc and help_commands.cc. Immutable.
//
// Each source file gets its own copies, so that they are initialised before its commands use them.
#pragma once

#include "tools/grape/syntax/command.h"

namespace grape::cli {

using syntax::Argument;
using syntax::Command;
using syntax::Option;
using syntax::Value;

extern const Command kSearch, kPairs, kGet, kScroll, kCount, kFacet, kExplain, kRecall, kSetPayload,
    kDelete;
extern const Command kHelp, kMan, kCompletions;

// The usual kinds of options with a value. `shown` is the name of the value in help.
inline Option text_option(const char* name, const char* shown, const char* help) {
    return {.name = name, .help = help, .value = Value::text, .shown = shown};
}
inline Option number_option(const char* name, const char* help, char letter = '\0') {
    return {.name = name, .help = help, .value = Value::number, .shown = "N", .letter = letter};
}
inline Option file_option(const char* name, const char* help) {
    return {.name = name, .help = help, .value = Value::file, .shown = "FILE"};
}
inline Option choice_option(const char* name, const char* shown, const char* help,
                            std::initializer_list<const char*> choices) {
    return {.name = name, .help = help, .value = Value::choice, .shown = shown, .choices = choices};
}

const Argument kDatabase = {.name = "DATABASE",
                            .help = "directory of the database, or URL of a server",
                            .value = Value::directory};
const Argument kCollection = {.name = "COLLECTION", .help = "name or alias of a collection"};
const Argument kFieldPath = {.name = "FIELD",
                             .help = "path of a payload field, for example a.b or a[].b"};

const Option kDurability = choice_option(
    "durability", "LEVEL",
    "when a write is acknowledged: full (it is on disk, the default), group (it will be on "
    "disk 10 ms later), none (the operating system writes it later)",
    {"full", "group", "none"});
const Option kReadOnly = {
    .name = "read-only",
    .help = "write nothing to the database, which may be on a read-only file system"};
const Option kUsing =
    text_option("using", "NAME", "name of the vector; the default is the unnamed one");
const Option kWhere = {
    .name = "where",
    .help =
        "only points for which this expression is true, for example \"kind = tree and height > 5\"",
    .value = Value::text,
    .shown = "EXPRESSION",
    .letter = 'w'};
const Option kFilter =
    text_option("filter", "JSON",
                "like --where, but as JSON, for example {\"must\": ...}; - reads it from stdin");

}  // namespace grape::cli
