// The table of functions against mpi.h, of each MPI: a row with another signature does not compile (those
// that generate_entries.py derives: in the library), a missing one fails.
#define OMPI_OMIT_MPI1_COMPAT_DECLS 0 // those that MPI 3.0 has removed are still in the library
#define OMPI_SKIP_MPICXX 1
#define MPICH_SKIP_MPICXX 1
#pragma GCC diagnostic ignored "-Wdeprecated-declarations"
#include <mpi.h>

#include "tracelib/format/functions.h"

#include <gtest/gtest.h>

#include <fstream>
#include <regex>
#include <set>
#include <sstream>
#include <string>
#include <type_traits>

using namespace stopline::trace;

namespace {

/// MPI 4.1 has made the list of MPI_Pready_list const.
template <typename Declared, typename Listed>
constexpr bool kAgrees = std::is_same_v<Declared, Listed> || (std::is_same_v<Declared, int(int, const int*, MPI_Request)> &&
                                                              std::is_same_v<Listed, int(int, int*, MPI_Request)>);

#define STOPLINE_FUNCTION(name, class_, ...)                                                                 \
    static_assert(kAgrees<decltype(MPI_##name), int(__VA_ARGS__)>, #name);                                   \
    static_assert(kAgrees<decltype(PMPI_##name), int(__VA_ARGS__)>, #name);
#include "tracelib/format/functions.def"
#ifdef STOPLINE_MPICH
#define STOPLINE_PERSISTENT(name, class_)
#define STOPLINE_LARGE(name, class_)
#include "tracelib/format/functions_mpi4.def"
#endif
#undef STOPLINE_FUNCTION
#define STOPLINE_LOCAL(result, name, ...)                                                                    \
    static_assert(std::is_same_v<decltype(MPI_##name), result(__VA_ARGS__)>, #name);
#include "tracelib/format/functions/functions_local.def"
#ifdef STOPLINE_MPICH
#include "tracelib/format/functions/functions_local_mpi4.def"
#else
#include "tracelib/format/functions/functions_handles.def"
#endif
#undef STOPLINE_LOCAL

const std::set<std::string> kTracedNames = {
#define STOPLINE_FUNCTION(name, class_, ...) "MPI_" #name,
#include "tracelib/format/functions.def"
#ifdef STOPLINE_MPICH
#include "tracelib/format/functions_mpi4.def"
#endif
#undef STOPLINE_FUNCTION
};

const std::set<std::string> kLocalNames = {
#define STOPLINE_LOCAL(result, name, ...) "MPI_" #name,
#include "tracelib/format/functions/functions_local.def"
#ifdef STOPLINE_MPICH
#include "tracelib/format/functions/functions_local_mpi4.def"
#else
#include "tracelib/format/functions/functions_handles.def"
#endif
#undef STOPLINE_LOCAL
};

/// Open MPI 5 declares a part of these.
const std::set<std::string> kOptionalNames = {
#ifndef STOPLINE_MPICH
#define STOPLINE_FUNCTION(name, class_, ...) "MPI_" #name,
#include "tracelib/format/functions_mpi4.def"
#undef STOPLINE_FUNCTION
#define STOPLINE_LOCAL(result, name, ...) "MPI_" #name,
#include "tracelib/format/functions/functions_local_mpi4.def"
#undef STOPLINE_LOCAL
    "MPI_Session_c2f", "MPI_Session_f2c",
    "MPI_Session_set_info", // not in the standard
#endif
};

/// How mpi.h declares a function, at the begin of a line.
#ifdef STOPLINE_MPICH
constexpr const char* kHeaders[] = {"mpi_proto.h", "mpio.h"};
// Not the callbacks such as MPI_DUP_FN, types, and what mpio.h has for MPIs that lack it.
const std::regex kDeclaration(R"((?:^|\n)(?!typedef)\w+\s+(MPI_(?!Info_[cf]2[cf])[A-Z][a-z_]\w*)\s*\()");
#else
constexpr const char* kHeaders[] = {"mpi.h"};
const std::regex kDeclaration(R"(OMPI_DECLSPEC\s+\w+\s+(MPI_\w+)\s*\()");
#endif

} // namespace

TEST(Table, EveryFunctionOfMpiHasItsClass) {
    std::string header;
    std::istringstream dirs(STOPLINE_MPI_HEADER_DIRS);
    for (std::string dir; std::getline(dirs, dir, ':');) {
        for (const char* name : kHeaders) {
            std::ifstream in(dir + "/" + name);
            std::ostringstream text;
            text << in.rdbuf();
            header += text.str();
        }
    }
    std::set<std::string> declared;
    for (std::sregex_iterator it(header.begin(), header.end(), kDeclaration), end; it != end; ++it) {
        declared.insert((*it)[1].str());
    }
    ASSERT_GT(declared.size(), 400U);
    // Calls that are new in MPI 4.1 make no events. MPICH's conversions of handles change no value.
    const std::regex unwrapped(
        "MPI_(Buffer_i?flush|(Comm|Session)_(attach|detach|i?flush)_buffer(_c)?|Get_hw_resource_info|Remove_error_.*|"
        "Request_get_status_.*|Status_[gs]et_(error|source|tag|elements_c)|Type_get_value_index|.*_(c2f|f2c))");
    for (const std::string& name : declared) {
        if (kTracedNames.count(name) + kLocalNames.count(name) == 0 && std::regex_match(name, unwrapped)) {
            continue;
        }
        EXPECT_EQ(kTracedNames.count(name) + kLocalNames.count(name) + kOptionalNames.count(name), 1U)
            << name << " is in several tables or in none";
    }
    for (const std::set<std::string>& table : {kTracedNames, kLocalNames}) {
        for (const std::string& name : table) {
            EXPECT_EQ(declared.count(name), 1U) << name;
        }
    }
}

TEST(Table, WhatMovesDataOrWaitsIsTraced) {
    // Nothing that can wait for another process may hide among the local functions.
    const std::regex remote(
        "MPI_(I?neighbor|Put|R?[Gg]et(_accumulate)?$|R?accumulate|Win_(create$|allocate|free$|fence|lock|"
        "unlock|flush|"
        "sync|post|start|complete|wait|test)|File_(open|close|i?read|i?write|set|sync|preallocate|seek_"
        "shared)|"
        "Comm_(spawn|accept|connect|join|dup|split|create$|create_group|idup|free$|disconnect)|.*send|.*recv|"
        "I?bcast|"
        "I?barrier|Wait|Test[a-z]*$|.*[Pp]robe|Request_(free|get_status)|Grequest|Start).*",
        std::regex::icase);
    for (const std::string& name : kLocalNames) {
        if (name != "MPI_File_set_errhandler" && name != "MPI_Comm_free_keyval") {
            EXPECT_FALSE(std::regex_match(name, remote)) << name;
        }
    }
}
