#include "gdbmi/base/processor/restoration.h"
#include "replay/protocol/host/checkpoint_policy.h"
#include "replay/protocol/host/image_needs.h"
#include "replay/protocol/image_sum.h"
#include "replay/protocol/positional.h"

#include <gtest/gtest.h>

#include <QTemporaryDir>

#include <csignal>
#include <filesystem>
#include <fstream>
#include <random>

namespace stopline::agent {
namespace {

CheckpointImage smallImage() {
    const processor::Features features = processor::features();
    CheckpointImage image;
    image.checkpoint = {.event = 10, .position = {5, {100, 200}}};
    image.logEnd = {9, {150, 260}};
    image.lastEvent = 18;
    image.instructions = features.instructions;
    image.registers = features.registers;
    image.regions = {{.range = {0x1000, 0x4000}, .protection = 3}, {.range = {0x4000, 0x5000}}};
    image.runs = {{0x1000, 0x2000}, {0x3000, 0x4000}, {0x4000, 0x5000}};
    return image;
}

std::string problemOfImage(const std::function<void(CheckpointImage&)>& change) {
    CheckpointImage image = smallImage();
    change(image);
    std::string problem;
    const bool decoded = decodeImage(positional::encode(image), problem).has_value();
    EXPECT_EQ(decoded, problem.empty());
    return problem;
}

std::string needOfImage(const CheckpointImage& image, const ImagePlaces& places = {}) {
    return findUnmetNeed(image, image.carried, places).value_or(FaultText()).text;
}

TEST(CheckpointImage, ItsDataIsTheLogAndTheRuns) {
    EXPECT_EQ(smallImage().dataBytes(), 50U + 60 + 3 * 4096);
    EXPECT_EQ(problemOfImage([](auto&) {}), "");
}

/// The description of a real rank that crashed after ten barriers.
TEST(CheckpointImage, AStoredOneOfVersion2IsRead) {
    std::ifstream file(FUZZ_SEEDS "/image/version2", std::ios::binary);
    std::string problem;
    const CheckpointImage image = decodeImage(std::string(std::istreambuf_iterator<char>(file), {}), problem)
                                      .value_or(CheckpointImage());
    ASSERT_EQ(problem, "");
    EXPECT_EQ(std::tuple(image.checkpoint.event, image.lastEvent, image.logEnd.calls, image.protocol),
              std::tuple(2U, 22U, 11U, 1U));
    EXPECT_EQ(image.header.worldSize, 1);
    EXPECT_EQ(image.process.program, "/opt/job/crash");
    EXPECT_EQ(image.process.directory, "/opt/job");
    ASSERT_EQ(image.carried.size(), 1U);
    EXPECT_EQ(image.carried[0].path, "/opt/stopline/libstopline-mpi-openmpi.so");
    EXPECT_EQ(image.carried[0].bytes, 3413912U);
}

/// The same rank at its fatal signal.
TEST(CheckpointImage, AStoredOneOfVersion3IsRead) {
    std::ifstream file(FUZZ_SEEDS "/image/version3", std::ios::binary);
    std::string problem;
    const CheckpointImage image = decodeImage(std::string(std::istreambuf_iterator<char>(file), {}), problem)
                                      .value_or(CheckpointImage());
    ASSERT_EQ(problem, "");
    EXPECT_TRUE(image.isOfEnd());
    EXPECT_EQ(std::tuple(image.age, image.checkpoint.event, image.lastEvent, image.carried.size()),
              std::tuple(1U, 22U, 22U, 1U));
}

TEST(CheckpointImage, AStoredOneOfVersion4IsRead) {
    std::ifstream file(FUZZ_SEEDS "/image/version4", std::ios::binary);
    std::string problem;
    const CheckpointImage image = decodeImage(std::string(std::istreambuf_iterator<char>(file), {}), problem)
                                      .value_or(CheckpointImage());
    ASSERT_EQ(problem, "");
    EXPECT_EQ(std::tuple(image.lastEvent, image.digest.size(), image.keyName.size(), image.signature.size()),
              std::tuple(22U, 16U, 64U, 16U));
}

/// Its final state at a fatal signal.
TEST(CheckpointImage, AStoredOneOfVersion5IsRead) {
    std::ifstream file(FUZZ_SEEDS "/image/version5", std::ios::binary);
    std::string problem;
    const CheckpointImage image = decodeImage(std::string(std::istreambuf_iterator<char>(file), {}), problem)
                                      .value_or(CheckpointImage());
    ASSERT_EQ(problem, "");
    ASSERT_TRUE(image.isFinalState());
    EXPECT_EQ(std::tuple(image.age, image.lastEvent, image.finalState.signal, image.finalState.shown),
              std::tuple(0U, 22U, SIGSEGV, 0U));
    EXPECT_FALSE(image.finalState.threads.front().belongsToMpi);
    EXPECT_TRUE(image.finalState.threads.back().belongsToMpi);
    EXPECT_TRUE(decodeImage(positional::encode(image), problem)) << problem;
}

/// The final state of tests/e2e/arm/programs/crash.c, on an Arm processor with pointer authentication.
TEST(CheckpointImage, AStoredOneOfVersion6IsRead) {
    std::ifstream file(FUZZ_SEEDS "/image/version6", std::ios::binary);
    std::string problem;
    const CheckpointImage image = decodeImage(std::string(std::istreambuf_iterator<char>(file), {}), problem)
                                      .value_or(CheckpointImage());
    ASSERT_EQ(problem, "");
    EXPECT_EQ(std::tuple(image.instructions.front(), image.finalState.signal, image.pointerKeys.size()),
              std::tuple("AArch64", SIGSEGV, 64U));
}

TEST(CheckpointImage, ContradictionsInAFinalStateAreDamage) {
    const auto problemOfFinalState = [](void (*change)(FinalState&)) {
        return problemOfImage([change](CheckpointImage& image) {
            image.checkpoint.kind = trace::CheckpointKind::AtStop;
            image.finalState.threads.emplace_back().registers.resize(std::size(processor::Registers().words));
            change(image.finalState);
        });
    };
    EXPECT_EQ(problemOfFinalState([](FinalState& state) { state.unsaved = {{0x4000, 0x5000}}; }), "");
    EXPECT_EQ(problemOfFinalState([](FinalState& state) {
                  state.unsaved = {{0x4000, 0x6000}};
              }),
              "is damaged");
    EXPECT_EQ(problemOfFinalState([](FinalState& state) { state.shown = 1; }), "is damaged");
    EXPECT_EQ(problemOfFinalState([](FinalState& state) { state.threads[0].registers.push_back(0); }),
              "is damaged");
    EXPECT_EQ(problemOfFinalState([](FinalState& state) { state.signal = SIGSEGV; }), "is damaged");
}

TEST(ImageSum, ItDependsOnTheKeyAndTheDataButNotOnThePieces) {
    const auto sumOf = [](const std::string& key, std::initializer_list<std::string_view> pieces) {
        ImageSum sum(key);
        std::ranges::for_each(pieces, [&](std::string_view piece) { sum.add(piece); });
        return QByteArray::fromStdString(sum.finish()).toHex().toStdString();
    };
    EXPECT_EQ(sumOf("", {}), "530f8afbc74536b9a963b4f1c4cb738b");
    const std::string whole = sumOf("", {"more than one block of data"});
    EXPECT_EQ(sumOf("", {"more ", "", "than one block", " of data"}), whole);
    EXPECT_NE(sumOf("", {"more than one block of date"}), whole);
    EXPECT_NE(sumOf(std::string(ImageSum::kKeyBytes, 'k'), {"more than one block of data"}), whole);
}

TEST(CheckpointImage, ContradictionsAreDamage) {
    for (const auto change : std::initializer_list<void (*)(CheckpointImage&)>{
             [](auto& image) { image.runs[1].end = 0x5000; },
             [](auto& image) { image.runs[1].begin = 0x1000; },
             [](auto& image) {
                 image.runs.push_back({0x8000, 0x9000});
             },
             [](auto& image) { image.regions[1].range.begin = 0x3000; },
             [](auto& image) { image.regions[0].range.begin = 0x0fff; },
             [](auto& image) { image.regions[0].file = 0; }, [](auto& image) { image.logEnd.bytes[1] = 199; },
             [](auto& image) { image.lastEvent = 9; },
             [](auto& image) { image.process.descriptors.emplace_back().number = -1; }}) {
        EXPECT_EQ(problemOfImage(change), "is damaged");
    }
}

TEST(CheckpointImage, AnotherVersionIsNamed) {
    EXPECT_EQ(problemOfImage([](auto& image) { image.version = 7; }),
              "has version 7, and this Stopline reads versions 1 to 6");
}

TEST(CheckpointImage, Version1HasNoProtocolAndCarriesNothing) {
    CheckpointImage image = smallImage();
    image.version = 1;
    std::string bytes = positional::encode(image);
    bytes.resize(bytes.size() - 48 - positional::encode(FinalState()).size());
    std::string problem;
    image = decodeImage(bytes, problem).value_or(CheckpointImage());
    EXPECT_EQ(problem, "");
    EXPECT_EQ(image.protocol, 0U);
    EXPECT_EQ(image.dataBytes(), smallImage().dataBytes());
}

TEST(CheckpointImage, ItCarriesOnlyFilesThatItMaps) {
    CheckpointImage image = smallImage();
    image.carried = {{"/lib/own.so", 1000}};
    EXPECT_EQ(image.dataBytes(), smallImage().dataBytes() + 1000);
    EXPECT_EQ(problemOfImage([&](auto& changed) { changed = image; }), "is damaged");
    image.files = {{"/lib/own.so", "build id 12"}};
    EXPECT_EQ(problemOfImage([&](auto& changed) { changed = image; }), "");
}

TEST(CheckpointImage, RandomDamageIsRefusedOrConsistent) {
    const std::string sound = positional::encode(smallImage());
    std::seed_seq seed{1};
    std::mt19937 random(seed);
    int refused = 0;
    for (int round = 0; round < 20'000; ++round) {
        std::string bytes = sound;
        bytes[random() % bytes.size()] = char(random());
        bytes.resize(round % 10 == 0 ? random() % bytes.size() : bytes.size());
        std::string problem;
        const auto image = decodeImage(bytes, problem);
        refused += image ? 0 : 1;
        ASSERT_TRUE(image ? image->dataBytes() >> 62 == 0 : !problem.empty());
    }
    EXPECT_GT(refused, 2000);
}

TEST(ImageNeeds, TheProcessorHasAllInstructionsAndTheSameRegisters) {
    CheckpointImage image = smallImage();
    image.instructions.pop_back();
    EXPECT_EQ(needOfImage(image), "");
    image.registers.emplace_back("WIDE");
    EXPECT_EQ(needOfImage(image), "this processor lacks WIDE, which its libraries may use");
    image.instructions.insert(image.instructions.end(), {"future1", "future2"});
    EXPECT_EQ(needOfImage(image), "this processor lacks future1, future2, which its libraries may use");
    image = smallImage();
    if (!image.registers.empty()) {
        const std::string last = image.registers.back();
        image.registers.pop_back();
        EXPECT_EQ(needOfImage(image), "this processor has registers (" + last +
                                          ") for which its libraries have reserved no room");
    }
}

TEST(ImageNeeds, AFileWithoutBuildIdIsComparedByItsContents) {
    const QTemporaryDir folder;
    const std::string path = folder.filePath(QStringLiteral("data")).toStdString();
    std::ofstream(path) << "abc";
    CheckpointImage image = smallImage();
    image.files = {{path, "SHA-256 ba7816bf8f01cfea414140de5dae2223b00361a396177a9cb410ff61f20015ad"}};
    EXPECT_EQ(needOfImage(image), "");
    std::ofstream(path) << "abd";
    EXPECT_EQ(needOfImage(image), path + " has changed since");
    std::filesystem::remove(path);
    EXPECT_EQ(needOfImage(image), path + " is missing");
    image.files[0].identity.clear();
    EXPECT_EQ(needOfImage(image), path + " was replaced while the job ran");
}

TEST(ImageNeeds, Version1NeedsThePreloadLibraryOfThisInstallation) {
    const QTemporaryDir folder;
    const std::string path = folder.filePath(QStringLiteral("libstopline-mpi-test.so")).toStdString();
    std::ofstream(path) << "abc";
    CheckpointImage image = smallImage();
    image.files = {{path, fileIdentity(path)}};
    image.protocol = 0;
    EXPECT_EQ(needOfImage(image, {folder.path().toStdString(), {}}), "");
    EXPECT_EQ(needOfImage(image, {"/nonexistent", {}}), "it was saved by another build of Stopline");
}

TEST(ImageNeeds, ACarriedLibraryNeedsOnlyAKnownProtocol) {
    CheckpointImage image = smallImage();
    image.files = {{"/nonexistent/libstopline-mpi-test.so", "build id 12"}};
    EXPECT_EQ(needOfImage(image), "/nonexistent/libstopline-mpi-test.so is missing");
    image.carried = {{image.files[0].path, 1000}};
    EXPECT_EQ(needOfImage(image), "");
    ++image.protocol;
    EXPECT_EQ(needOfImage(image), "it was saved by a later release of Stopline");
}

TEST(ImageNeeds, LibrariesAreAlsoFoundBesideACopyOfTheProgram) {
    const QTemporaryDir folder;
    const std::string copy = folder.filePath(QStringLiteral("copy")).toStdString();
    const std::string library = folder.filePath(QStringLiteral("libsolver.so")).toStdString();
    std::ofstream(copy) << "program";
    std::ofstream(library) << "library";
    CheckpointImage image = smallImage();
    image.process.program = "/nonexistent/app";
    image.files = {{"/nonexistent/app", fileIdentity(copy)},
                   {"/nonexistent/lib/libsolver.so", fileIdentity(library)}};
    EXPECT_EQ(needOfImage(image), "/nonexistent/app is missing");
    EXPECT_EQ(needOfImage(image, {{}, copy}), "");
    EXPECT_EQ(findImageFile(image, image.files[1], {{}, copy}), library);
    EXPECT_EQ(needOfImage(image, {{}, library}), library + " is not the program that the job ran");
    std::ofstream(library) << "rebuilt";
    EXPECT_EQ(needOfImage(image, {{}, copy}), "/nonexistent/lib/libsolver.so is missing");
}

constexpr TimeNs kRecentStretch = 100;

void addRecentCheckpoint(std::vector<trace::CheckpointInfo>& all, std::uint64_t event, TimeNs time,
                         bool polls = false) {
    all.push_back({.event = event, .position = {}, .time = time, .bytes = 1});
    const RetentionLimits limits{
        .memoryBytes = 1000, .recentNs = kRecentStretch, .currentEvent = polls ? event : event + 1};
    while (const auto victim = chooseVictim(all, limits)) {
        all.erase(all.begin() + std::ptrdiff_t(*victim));
    }
}

TEST(RecentCheckpoints, FewOfThemCoverTheStretch) {
    for (const TimeNs period : {1, 7, 49, 51, 300}) {
        std::vector<trace::CheckpointInfo> all;
        for (TimeNs time = 0; time < 5000; time += period) {
            addRecentCheckpoint(all, std::uint64_t(time) + 2, time);
            ASSERT_EQ(all.back().time, time);
            ASSERT_LE(all.size(), 4U);
            ASSERT_GE(time - all.front().time, std::min(time, kRecentStretch));
            ASSERT_LT(time - all.front().time, kRecentStretch * 3 / 2 + period);
        }
    }
}

TEST(RecentCheckpoints, APollingLoopKeepsTheHistoryBeforeIt) {
    std::vector<trace::CheckpointInfo> all;
    for (TimeNs time = 0; time < 5000; time += 10) {
        addRecentCheckpoint(all, std::uint64_t(std::min<TimeNs>(time, 1000)) + 2, time);
    }
    EXPECT_EQ(all.front().time, 900);
    EXPECT_EQ(all.back().time, 1000);
}

TEST(RecentCheckpoints, PollingUntilARareCheckpointDoesNotCount) {
    std::vector<trace::CheckpointInfo> all;
    for (const TimeNs time : {0, 300, 600}) {
        addRecentCheckpoint(all, std::uint64_t(time) + 2, time);
    }
    addRecentCheckpoint(all, 612, 900, true); // it has polled since 610
    EXPECT_EQ(all.front().time, 300);
    EXPECT_EQ(all.back().time, 900);
}

} // namespace
} // namespace stopline::agent
