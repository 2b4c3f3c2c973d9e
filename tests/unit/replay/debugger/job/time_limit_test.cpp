#include "replay/debugger/job/recorder/time_limit.h"

#include "replay/debugger/job/recorder/save_estimate.h"

#include <gtest/gtest.h>

#include <random>

namespace stopline::replay {
namespace {

TEST(TimeLimit, ReadsTheDurationsOfSqueue) {
    const auto seconds = [](const char* text) {
        return parseSlurmDuration(QString::fromLatin1(text)).value_or(std::chrono::seconds(-1)).count();
    };
    EXPECT_EQ(seconds("0:07"), 7);
    EXPECT_EQ(seconds("59:58\n"), 3598);
    EXPECT_EQ(seconds("1:02:03"), 3723);
    EXPECT_EQ(seconds("365-00:00:01"), 31'536'001);
    for (const char* other : {"", "UNLIMITED", "NOT_SET", "INVALID", "12", "1-02:03", "-0:05"}) {
        EXPECT_EQ(seconds(other), -1) << other;
    }
}

TEST(TimeLimit, TheMarginCoversTheSave) {
    using namespace std::chrono_literals;
    EXPECT_EQ(saveMargin(12h, 2s), 60s);
    EXPECT_EQ(saveMargin(12h, 299'500ms), 330s);
    EXPECT_EQ(saveMargin(1min, 1s), 15s);
    EXPECT_EQ(saveMargin(10min, 1h), 5min);
    EXPECT_EQ(saveMargin(1s, 1h), 1s);
}

TEST(TimeLimit, EstimatesTheSavedRanks) {
    using namespace std::chrono_literals;
    const auto estimate = [](FlightOptions::Ranks ranks) {
        FlightOptions options;
        options.ranks = ranks;
        options.listed = {1, 2};
        SaveEstimate made(options);
        for (int rank = 0; rank < 20; ++rank) {
            made.sizeOf(rank) = {
                .memoryBytes = 1'000'000'000, .checkpoints = quint64(rank), .logBytes = 100'000'000};
        }
        return made;
    };
    EXPECT_EQ(estimate(FlightOptions::Ranks::Suspects).duration(), 8 * 31s);
    EXPECT_EQ(estimate(FlightOptions::Ranks::All).duration(), 11s + 21s + 18 * 31s);
    SaveEstimate listed = estimate(FlightOptions::Ranks::Listed);
    listed.onSaved(1'000'000, 1s);
    listed.onSaved(1'000'000'000, 1s);
    EXPECT_EQ(listed.duration(), 21s + 31s);
    listed.onSaved(1'000'000'000, 20s);
    EXPECT_EQ(listed.duration(), 2 * (21s + 31s));
}

long stepMinutes(const std::string& command, const char* variable = "") {
    QProcessEnvironment environment;
    environment.insert(QStringLiteral("SLURM_TIMELIMIT"), QString::fromLatin1(variable));
    const auto limit = stepLimitOf(QString::fromStdString(command).split(u' '), environment);
    return limit ? limit->count() : -1;
}

TEST(TimeLimit, ReadsTheLimitOfAStep) {
    EXPECT_EQ(stepMinutes("srun --time=90 ./app"), 90);
    EXPECT_EQ(stepMinutes("srun --time 2:01 ./app"), 3);
    EXPECT_EQ(stepMinutes("/usr/bin/srun -n 4 -t 1:30:00 ./app"), 90);
    EXPECT_EQ(stepMinutes("srun -lt1-2 ./app"), 26 * 60);
    EXPECT_EQ(stepMinutes("srun -t 5 -t 0-1:05 ./app"), 65);
    EXPECT_EQ(stepMinutes("srun -t 9 ./ocean : -t 7 ./ice"), 7);
    EXPECT_EQ(stepMinutes("srun ./app", "12"), 12);
    EXPECT_EQ(stepMinutes("srun -t 0 ./app", "12"), -1);
    EXPECT_EQ(stepMinutes("mpirun -n 2 ./app", "12"), -1);
    for (const char* other : {"srun ./app -t 5", "srun --time-min=5 ./app", "srun -J -t5 ./app",
                              "srun -t -1 ./app", "srun --time=UNLIMITED ./app", "srun -t"}) {
        EXPECT_EQ(stepMinutes(other), -1) << other;
    }
}

TEST(TimeLimit, RandomLimitsArePositive) {
    std::mt19937 random(1); // NOLINT(bugprone-random-generator-seed): repeatable
    for (int round = 0; round < 5000; ++round) {
        QString text;
        for (auto left = random() % 24; left > 0; --left) {
            text += QLatin1Char("00199999:-"[random() % 10]);
        }
        EXPECT_GT(parseSlurmLimit(text).value_or(std::chrono::minutes(1)).count(), 0) << text.toStdString();
    }
}

} // namespace
} // namespace stopline::replay
