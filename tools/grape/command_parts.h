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

extern const Command kSearch, kGet, kScroll, kCount, kFacet, kExplain, kRecall, kSetPayload,
    kDelete;
extern const Command kHelp, kMan, kCompletions;

const Argument kDatabase = {
    .name = "DATABASE", .help = "directory of the database", .value = Value::directory};
const Argument kCollection = {.name = "COLLECTION", .help = "name or alias of a collection"};

const Option kDurability = {
    .name = "durability",
    .help =
        "when a write is acknowledged: full (it is on disk, the default), group (it will be on "
        "disk 10 ms later), none (the operating system writes it later)",
    .value = Value::choice,
    .shown = "LEVEL",
    .choices = {"full", "group", "none"}};
const Option kReadOnly = {
    .name = "read-only",
    .help = "write nothing to the database, which may be on a read-only file system"};
const Option kUsing = {.name = "using",
                       .help = "name of the vector; the default is the unnamed one",
                       .value = Value::text,
                       .shown = "NAME"};
const Option kWhere = {
    .name = "where",
    .help =
        "only points for which this expression is true, for example \"kind = tree and height > 5\"",
    .value = Value::text,
    .shown = "EXPRESSION",
    .letter = 'w'};
const Option kFilter = {
    .name = "filter",
    .help = "like --where, but as JSON, for example {\"must\": ...}; - reads it from stdin",
    .value = Value::text,
    .shown = "JSON"};

}  // namespace grape::cli
