#include "replay/debugger/session/over_time/set_values.h"

#include "gdbmi/base/native/native_text.h"
#include "gdbmi/base/tasks/task_group.h"
#include "gdbmi/source/kept_sources.h"
#include "gdbmi/source/source_file.h"
#include "replay/debugger/job/stored/kept_program.h"
#include "replay/debugger/session/over_time/seeker_tool.h"
#include "replay/debugger/session/steps/loop_choice.h"
#include "replay/debugger/session/steps/rank_past.h"

#include <QThread>

namespace stopline::replay {

namespace {

states::SetsRequest requestFor(const HistoryFiles& history, const QVector<RankId>& ranks) {
    states::SetsRequest request{.folder = history.stored.folder,
                                .index = history.stored.index,
                                .keptPrograms =
                                    history.kept ? toNative(history.kept->codeFolder()) : std::string(),
                                .keptSources = source::keptSources()};
    std::ranges::transform(ranks, std::back_inserter(request.ranks), &RankId::value);
    return request;
}

/// Several processes share the ranks, because one cannot keep a parallel file system busy.
Task<std::vector<MomentReadings>> readImages(HistoryFiles history, QVector<RankId> ranks,
                                             states::Question question) {
    constexpr int kMostReaders = 16;
    const qsizetype readers = std::clamp(QThread::idealThreadCount(), 1, kMostReaders);
    const qsizetype share = (ranks.size() + readers - 1) / readers;
    std::vector<Task<states::SetsReply>> tasks;
    for (qsizetype first = 0; first < ranks.size(); first += share) {
        states::SetsRequest request = requestFor(history, ranks.mid(first, share));
        request.question = question;
        tasks.push_back(askSeekerTool<states::SetsReply>(states::kSetsOption, wire::encode(request)));
    }
    std::vector<Result<states::SetsReply>> replies = co_await allOf(tasks);
    std::vector<MomentReadings> sets(history.stored.index.completeSets().size());
    for (Result<states::SetsReply>& reply : replies) {
        if (!reply) {
            co_return reply.error();
        }
        for (states::SetsReply::Rank& rank : reply.value().ranks) {
            for (std::size_t set = 0; set < sets.size(); ++set) {
                sets[set].push_back(std::move(rank.sets.at(set)));
            }
        }
    }
    co_return std::move(sets);
}

/// The sets serve as the samples by which the time steps choose their loop.
std::optional<SampledLoop> loopAroundSets(const std::vector<MomentReadings>& sets) {
    std::vector<CallSample> samples;
    samples.reserve(sets.size());
    for (const MomentReadings& set : sets) {
        samples.push_back({.call = std::uint32_t(samples.size()), .weight = 1, .stack = set.front().stack});
    }
    std::vector<SampledLoop> loops = loopsAround(
        samples, [](const std::string& file) { return sourceLoops(file, source::readText(file)); });
    for (SampledLoop& loop : loops) {
        loop.text = readLoopText(loop.head.file, source::readText(loop.head.file), loop.source);
    }
    sortByLikelihood(loops, true);
    return loops.empty() ? std::nullopt : std::optional(loops.front());
}

void addIntegersOfSets(SampledLoop& loop, const std::vector<MomentReadings>& sets) {
    for (std::size_t set = 0; set < sets.size(); ++set) {
        for (const seek::NamedValue& integer : sets[set].front().integers) {
            if (const std::optional<StepNumber> value = integerOf(integer.value)) {
                loop.integers[QString::fromStdString(integer.name)][std::uint32_t(set)] = *value;
            }
        }
    }
}

} // namespace

Task<SetReadings> readSets(HistoryFiles history, QVector<RankId> ranks, states::Question question) {
    std::optional<SampledLoop> loop;
    if (question.loop.file.empty()) {
        const states::Question onlyStacks;
        const std::vector<MomentReadings> stacks = co_await readImages(history, ranks.mid(0, 1), onlyStacks);
        loop = loopAroundSets(stacks);
    }
    if (loop) {
        question.loop = loop->lines();
        question.function = loop->head.function;
        std::ranges::transform(loop->text.names, std::back_inserter(question.integers),
                               &QString::toStdString);
    }
    SetReadings read;
    read.sets = co_await readImages(history, ranks, question);
    if (loop) {
        addIntegersOfSets(*loop, read.sets);
        read.counter = loop->candidates().value(0);
        read.restarting = loop->restartingIntegers();
        read.loopPlace =
            lineText(SourceLocation{QString::fromStdString(loop->head.file), loop->head.line, {}, {}});
    } else if (!question.integers.empty()) {
        read.counter = QString::fromStdString(question.integers.front());
    }
    const std::string counter = read.counter.toStdString();
    for (MomentReadings& set : read.sets) {
        for (states::Reading& reading : set) {
            std::erase_if(reading.integers,
                          [&counter](const seek::NamedValue& one) { return one.name != counter; });
        }
    }
    co_return std::move(read);
}

Task<states::SetsReply> readCurvesOfHistory(HistoryFiles history, RankId rank) {
    const states::SetsRequest request = requestFor(history, QVector<RankId>(1, rank));
    co_return co_await askSeekerTool<states::SetsReply>(states::kSetsOption, wire::encode(request));
}

} // namespace stopline::replay
