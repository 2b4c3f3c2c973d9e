#include "replay/protocol/host/preload_plan.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <random>

namespace stopline::agent {
namespace {

constexpr std::string_view kListing = "\tlinux-vdso.so.1 (0x00007ffd)\n"
                                      "\tlibmpi.so.40 => /my mpi (0x)/libmpi.so.40 (0x00007f00)\n"
                                      "./app: a warning => not found\n"
                                      "\tlibsolver.so => not found\n";

TEST(LoaderListing, GivesPathsAndMissingLibraries) {
    const std::vector<SharedLibrary> expected{{"libmpi.so.40", "/my mpi (0x)/libmpi.so.40"},
                                              {"libsolver.so", ""}};
    EXPECT_EQ(parseLoaderListing(kListing), expected);
}

TEST(LoaderListing, MutatedTextGivesOnlyItsOwnParts) {
    for (unsigned seed = 0; seed < 2000; ++seed) {
        std::minstd_rand random(seed);
        std::string text(kListing);
        for (int edit = 0; edit < 4; ++edit) {
            text.replace(random() % text.size(), random() % 20,
                         kListing.substr(random() % kListing.size(), 6));
        }
        for (const SharedLibrary& library : parseLoaderListing(text)) {
            ASSERT_NE(text.find('\t' + library.name + " => " + library.path), std::string::npos) << seed;
        }
    }
}

} // namespace
} // namespace stopline::agent
