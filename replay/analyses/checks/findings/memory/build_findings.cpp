#include "replay/analyses/checks/findings/memory/build_findings.h"

#include "replay/model/describe/signals.h"
#include "replay/model/symbols/source_lines.h"
#include "replay/protocol/wire.h"

#include <QRegularExpression>

namespace stopline::replay {

using namespace Qt::StringLiterals;

namespace {

/// GCC 12 compiles the bounds check of `(object.*methods[i])()` with an unset copy of `i`.
bool mayBeMiscompiled(const debug_build::Report& report) {
    return report.text.find("out of bounds for type '<unknown> [") != std::string::npos;
}

QString buildReportText(const debug_build::Report& report) {
    const QString text = QString::fromStdString(report.text);
    if (mayBeMiscompiled(report)) {
        return u"In the debug build, UBSan reports an index of an array of member function pointers. This "
               u"may be "
               u"false, because some versions of GCC miscompile that check. Add -fno-sanitize=bounds for this file."_s;
    }
    if (report.tool.empty()) {
        return u"The debug build is stopped by %1%2."_s.arg(
            signalName(report.signal),
            text.isEmpty() ? text : u" after it has printed \"%1\""_s.arg(text.trimmed()));
    }
    return u"In the debug build, %1 reports%2."_s.arg(QString::fromStdString(report.tool),
                                                      text.isEmpty() ? u" this line"_s : u": "_s + text);
}

void addBuildReports(const Evidence& evidence, const RankBuildResult& rank, FindingList& list) {
    QStringList doubtfulLines;
    for (std::size_t i = 0; i < rank.run.reports.size(); ++i) {
        const debug_build::Report& report = rank.run.reports[i];
        const EventIndex last = evidence.timeline.lastEvent(rank.rank);
        FindingSide side =
            evidence.side(rank.rank, std::min(EventIndex(report.spot.event), last), rank.stacks.at(i));
        if (doubtfulLines.contains(side.source.shortText())) {
            continue;
        }
        if (mayBeMiscompiled(report)) {
            doubtfulLines << side.source.shortText();
        }
        side.action = report.tool.empty() ? u"crash"_s : u"failed check"_s;
        side.sighting = wire::encode(report);
        side.inDebugBuild = true;
        const bool isOverrun = report.text.starts_with("index ") ||
                               report.text.find("with insufficient space") != std::string::npos;
        const FindingKind kind = report.signal != 0 || (isOverrun && !mayBeMiscompiled(report))
                                     ? FindingKind::FailedCheck
                                     : FindingKind::UndefinedBehaviour;
        const Finding* known = list.find(kind, side);
        if (known == nullptr || !known->ranks.contains(rank.rank)) { // several tools can report one access
            list.add(kind, buildReportText(report), {side});
        }
    }
}

void addBuildJump(const Evidence& evidence, RankId rank, const debug_build::SentPair& jump,
                  FindingList& list) {
    const auto call = jump.event != 0 && EventIndex(jump.event) <= evidence.timeline.lastEvent(rank)
                          ? evidence.timeline.callAt(rank, EventIndex(jump.event))
                          : std::nullopt;
    if (call) {
        list.add(
            FindingKind::BuildDifference,
            u"The result depends on the build: %1 sends %2 as value %3 of %4 at event %5, and the debug build sends %6."_s
                .arg(ranksPhrase({rank}), QString::fromStdString(jump.original), QString::number(jump.index),
                     evidence.nameOf(*call), QString::number(evidence.timeline.call(*call).begin.value()),
                     QString::fromStdString(jump.other)),
            {evidence.side(*call)});
    }
}

/// For a replay that has left the log; otherwise empty.
QString nextCallSentence(const Evidence& evidence, const RankBuildResult& rank) {
    const EventIndex next(rank.run.lastEvent + 1);
    const auto call = rank.error.isEmpty() && next <= evidence.timeline.lastEvent(rank.rank)
                          ? evidence.timeline.callAt(rank.rank, next)
                          : std::nullopt;
    return call ? u" The job's next event is %1 at %2."_s.arg(evidence.nameOf(*call),
                                                              evidence.side(*call).source.shortText())
                : QString();
}

/// Ranks share a note if their texts differ only in numbers.
void addBuildNotes(const Evidence& evidence, const RankBuildResult& rank, std::map<QString, Finding>& notes) {
    static const QRegularExpression number(u"\\d+"_s);
    const auto add = [&](const QString& form, const QString& text) {
        const Finding note =
            FindingList().add(FindingKind::Incomplete, form.arg(ranksPhrase({rank.rank}), text), {});
        QVector<RankId>& sharing = notes.try_emplace(QString(text).remove(number), note).first->second.ranks;
        if (!sharing.contains(rank.rank)) {
            sharing << rank.rank;
        }
    };
    if (!rank.gap().isEmpty()) {
        return add(u"The replay of the debug build is incomplete: %1 %2"_s,
                   rank.gap() + u'.' + nextCallSentence(evidence, rank));
    }
    for (const QString& doubt : rank.doubts) {
        add(u"The debug build may have taken another path than the job: %1 %2."_s, doubt);
    }
}

QStringList toolsOfBuild(std::span<const RankBuildResult> ranks) {
    QStringList tools;
    for (const RankBuildResult& rank : ranks) {
        std::ranges::transform(rank.run.tools, std::back_inserter(tools), &QString::fromStdString);
    }
    tools.removeDuplicates();
    return tools;
}

} // namespace

UserStack stackInBuild(const SourceLines& lines, std::span<const std::uint64_t> addresses) {
    CallStack frames;
    for (const std::uint64_t address : addresses) {
        frames.emplace_back().address = CodeAddress(address);
        frames.back().module = lines.moduleAt(CodeAddress(address));
    }
    return userStackOf(frames, [&lines](CodeAddress address) {
        SourceLine line = lines.ofReturnAddress(address);
        line.function = line.function.isEmpty() ? line.module : line.function;
        return inlinedFrames(line, std::identity());
    });
}

std::vector<Finding> buildFindings(const Evidence& evidence, std::span<const RankBuildResult> ranks) {
    FindingList list;
    std::map<QString, Finding> notes;
    for (const RankBuildResult& rank : ranks) {
        addBuildReports(evidence, rank, list);
        if (rank.deviation) {
            addBuildJump(evidence, rank.rank, rank.deviation->jump, list);
        }
        addBuildNotes(evidence, rank, notes);
    }
    std::vector<Finding> findings = list.sorted();
    for (Finding& finding : findings) {
        finding.count = 1; // a replay reports each place once
    }
    std::ranges::transform(notes, std::back_inserter(findings), [](const auto& one) { return one.second; });
    return findings;
}

QString deviationText(std::span<const RankBuildResult> ranks) {
    debug_build::Deviation all;
    RankId sender{0};
    const auto sizeOf = [](const debug_build::SentPair& pair) {
        return QString::fromStdString(pair.size).toDouble();
    };
    for (const RankBuildResult& rank : ranks) {
        const debug_build::Deviation one = rank.deviation.value_or(debug_build::Deviation());
        all.messages += one.messages;
        all.differing += one.differing;
        all.measured += one.measured;
        if (sizeOf(one.largest) > sizeOf(all.largest)) {
            all.largest = one.largest;
            sender = rank.rank;
        }
    }
    if (all.differing == 0) {
        return all.messages == 0
                   ? QString()
                   : u"the debug build has sent the same data as the job in %1 of %1 messages"_s.arg(
                         all.messages);
    }
    QString text =
        u"the debug build has sent other data than the job in %1 of %2 messages"_s.arg(all.differing)
            .arg(all.messages);
    if (all.measured < all.differing) {
        text += u", of which %1 could be compared by value"_s.arg(all.measured);
    }
    if (all.largest.event != 0) {
        text += u"; the largest relative difference is %1 (%2 for %3, %4, event %5)"_s.arg(
            QString::fromStdString(all.largest.size), QString::fromStdString(all.largest.other),
            QString::fromStdString(all.largest.original), ranksPhrase({sender}),
            QString::number(all.largest.event));
    }
    return text;
}

QString buildCoverageText(std::span<const RankBuildResult> ranks) {
    const QStringList forms{u"the whole history of %1"_s, u"%1 up to the first failure"_s,
                            u"a part of the history of %1"_s, u"nothing of %1"_s};
    std::map<int, QVector<RankId>> groups;
    for (const RankBuildResult& rank : ranks) {
        int coverage = 0;
        if (!rank.error.isEmpty()) {
            coverage = 3;
        } else if (!rank.gap().isEmpty()) {
            coverage = 2;
        } else if (rank.run.failure() != nullptr) {
            coverage = 1;
        }
        groups[coverage] << rank.rank;
    }
    QStringList parts;
    for (const auto& [form, group] : groups) {
        parts << forms[form].arg(ranksPhrase(group));
    }
    const QStringList tools = toolsOfBuild(ranks);
    return parts.isEmpty()
               ? QString()
               : u"the debug build%1 has replayed %2"_s.arg(
                     tools.isEmpty() ? QString() : u" (%1)"_s.arg(tools.join(u", ")), parts.join(u", and "));
}

QString buildUncheckedText(std::span<const RankBuildResult> ranks) {
    QStringList flags;
    for (const RankBuildResult& rank : ranks) {
        std::ranges::transform(rank.run.missingFlags, std::back_inserter(flags), &QString::fromStdString);
    }
    flags.removeDuplicates();
    return flags.isEmpty() ? QString()
                           : u"the errors that need a debug build with %1"_s.arg(flags.join(u' '));
}

} // namespace stopline::replay
