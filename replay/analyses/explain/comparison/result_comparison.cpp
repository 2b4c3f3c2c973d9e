#include "replay/analyses/explain/comparison/result_comparison.h"

#include "gdbmi/base/native/native_text.h"
#include "gdbmi/debuginfo/build_identity.h"
#include "gdbmi/debuginfo/elf_file.h"
#include "replay/analyses/explain/plans/written_values.h"
#include "replay/analyses/explain/results/output_files.h"
#include "replay/analyses/session/api/comparison_api.h"
#include "replay/debugger/files/file_check.h"
#include "tracelib/files/journal.h"
#include "tracelib/format/control/varied_replay.h"

#include <QDir>
#include <QMap>

namespace stopline::replay {

using namespace Qt::StringLiterals;
using explain::OutputComparison;
using explain::OutputDifference;
using trace::varied::kVariations;

namespace {

/// Empty if the file is empty, or a copy of none of them.
QString originalOfCopy(const QString& path, const QStringList& candidates) {
    const qint64 size = QFileInfo(path).size();
    const auto found = std::ranges::find_if(candidates, [&](const QString& one) {
        return size != 0 && QFileInfo(one).size() == size && explain::haveEqualBytes(path, one);
    });
    return found != candidates.end() ? *found : QString();
}

/// False if `writer` is a rank, or if the ranks' processes are unknown.
bool isHelperProcess(const Inquest& inquest, std::uint32_t writer) {
    const std::vector<RankView> ranks = inquest.session.run.liveRanks();
    if (replaysRecording(inquest) || std::ssize(ranks) != inquest.session.ranks.rankCount()) {
        return false;
    }
    return std::ranges::all_of(ranks, [writer](const RankView& view) {
        return view.pid != 0 && writer != files::writerOfProcess(view.host.toStdString(), view.pid);
    });
}

bool hasUnknownType(const OutputDifference& one) {
    return one.kind == OutputDifference::Kind::Bytes &&
           one.data.element.type == data_files::Element::Type::None && one.data.mismatch.empty();
}

/// For a file that only one run has written.
bool isCacheName(const QString& name) {
    return QDir::isAbsolutePath(name) || name.contains(u"__pycache__/");
}

QString binaryDifferenceText(const QString& subject, const OutputDifference& difference) {
    const data_files::Element& element = difference.data.element;
    const QString values =
        u"%1 instead of %2"_s.arg(explain::elementValueText(element.type, element.value),
                                  explain::elementValueText(element.type, difference.data.goodValue));
    if (!element.name.empty()) {
        return u"%1 is %2"_s.arg(explain::elementText(subject, element), values);
    }
    if (!difference.data.mismatch.empty()) {
        return subject + u' ' + QString::fromStdString(difference.data.mismatch);
    }
    return u"%1 differs from byte %2 on"_s.arg(subject, QString::number(difference.position));
}

} // namespace

bool hasFinishedNormally(const Inquest& inquest) {
    for (int rank = 0; rank < inquest.session.ranks.rankCount(); ++rank) {
        if (const RankView view = inquest.session.ranks.live(RankId(rank));
            view.phase != RankPhase::Exited || view.exitCode != 0) {
            return false;
        }
    }
    return true;
}

bool hasSameExecutable(const Inquest& inquest, const RecordingFile& good) {
    const agent::Hello* hello = inquest.session.run.helloOf(RankId(0));
    if (hello == nullptr || good.ranks.empty()) {
        return false;
    }
    const std::string build =
        debuginfo::buildOf(debuginfo::ElfFile(toNative(QDir(hello->directory).filePath(hello->program))));
    return build.empty() ? toNative(hello->program) == good.ranks.front().program
                         : std::ranges::count(good.ranks.front().modules, build, &CodeModule::build) != 0;
}

compare::Tolerance withRounding(compare::Tolerance given) {
    constexpr double kRounding = 1e-9;
    return given.exact() ? compare::Tolerance{kRounding} : given;
}

explain::WrittenNumber DifferingResult::written() const {
    const data_files::Element& element = difference.data.element;
    return {output.file,
            difference.number.isEmpty() ? explain::elementValueText(element.type, element.value)
                                        : difference.number,
            element, difference.kind == OutputDifference::Kind::Bytes ? 0 : difference.position + 1,
            difference.line};
}

QString DifferingResult::text() const {
    constexpr qsizetype kLongestQuote = 200;
    const auto quote = [](const QString& line) {
        return line.trimmed().isEmpty() ? u"nothing"_s
                                        : u"\"%1\""_s.arg(line.simplified().left(kLongestQuote));
    };
    if (difference.kind == OutputDifference::Kind::Bytes) {
        return binaryDifferenceText(
            output.stream == 0 ? output.file : u"the output of rank "_s + rankText(rank), difference);
    }
    const QString subject =
        output.stream != 0
            ? u"rank %1 prints"_s.arg(rankText(rank))
            : u"line %1 of %2 has"_s.arg(QString::number(difference.position + 1), output.file);
    return difference.kind == OutputDifference::Kind::Text
               ? u"%1 %2 instead of %3"_s.arg(subject, quote(difference.line), quote(difference.goodLine))
               : u"%1 %2 instead of %3 in %4"_s.arg(subject, difference.number, difference.goodNumber,
                                                    quote(difference.line));
}

ResultComparison::ResultComparison(Inquest& inquest, compare::Report messages, compare::Tolerance tolerance)
    : m_inquest(inquest), m_messages(std::move(messages)), m_deadline(inquest.deadline.remainingTime() / 2),
      m_tolerance(tolerance), m_rules{{}, std::bind_front(&compare::Tolerance::isExceeded, tolerance)} {}

Task<> ResultComparison::open() {
    co_await m_good.open(m_inquest.session.comparison->options().reference);
    m_hasSameProgram = hasSameExecutable(m_inquest, m_good.file());
    bool sameThreads = true;
    for (int rank = 0; rank < std::min(m_good.file().rankCount(), m_inquest.timeline().rankCount()); ++rank) {
        const RecordedRank& good = m_good.file().ranks[std::size_t(rank)];
        if (const agent::Hello* hello = m_inquest.session.run.helloOf(RankId(rank))) {
            const agent::Hello& own = *hello;
            m_directory = rank == 0 ? own.directory : m_directory;
            sameThreads = sameThreads && own.threads == good.threads;
            m_rules.names << own.program << fromNative(good.program) << own.directory
                          << fromNative(good.directory) << own.host << fromNative(good.host)
                          << fromNative(own.command.substr(0, own.command.find('\0')))
                          << fromNative(good.command.empty() ? std::string() : good.command.front());
        }
    }
    m_rules.ranks = {m_good.file().rankCount(), m_inquest.timeline().rankCount()};
    m_rules.names.removeDuplicates();
    std::ranges::stable_sort(m_rules.names, std::greater(), [](const QString& name) { return name.size(); });
    using enum explain::OutputRules::Pairing;
    if (m_messages.restart) {
        m_rules.pairing = FromEnd;
    } else if (m_messages.sameRanks && sameThreads) {
        m_rules.pairing = InOrder;
    } else {
        m_rules.pairing = FromStart;
    }
    co_return Unit{};
}

bool ResultComparison::isReduced(const OutputDifference& difference) const {
    return std::ranges::any_of(m_messages.differences, [&](const compare::Difference& one) {
        const auto is = [&one](const std::string& bytes, const QString& number) {
            return Scalar{{}, one.values->first.isReal() ? u"real"_s : u"signed"_s, {0, bytes}}
                       .text()
                       .toDouble() == number.toDouble();
        };
        return one.reduction && one.values && is(one.values->first.bad, difference.number) &&
               is(one.values->first.good, difference.goodNumber);
    });
}

/// MPI's own warnings are missing in a replay. With another layout, most integers count ranks, cells or
/// iterations.
void ResultComparison::dropExpected(OutputComparison& found, const OutputName& name) {
    found.differences.removeIf([&](const OutputDifference& one) {
        const bool isCount =
            one.kind == OutputDifference::Kind::Integer && !hasSameLayout() && !isReduced(one);
        if (isCount && name.stream != 0 && m_messages.restart && m_coverage.firstCount.isEmpty()) {
            m_coverage.firstCount = one.line;
        } else if (isCount && found.doubt.isEmpty()) {
            found.doubt = u"it has %1 instead of %2 in \"%3\", and integers can depend on the layout"_s.arg(
                one.number, one.goodNumber, explain::elided(one.line.simplified(), 100));
        }
        return isCount || (one.kind == OutputDifference::Kind::Text && name.stream == 2);
    });
}

/// Their replays leave the changed messages that the rank's next replays receive.
Task<> ResultComparison::varyPeers(RankId rank, QString line) {
    // Most wrong results differ in a reduction, so that alone is not worth the replays.
    static const QRegularExpression kDuration(uR"(elapsed|wall|cpu|took|\d ?(m?s|secs?|seconds)\b)"_s,
                                              QRegularExpression::CaseInsensitiveOption);
    const bool mayPassReadings =
        isRepetition() || !m_messages.sameRanks || line.contains(kDuration) ||
        std::ranges::any_of(m_messages.differences, [](const compare::Difference& one) {
            return !one.reduction && one.bytes <= trace::varied::kMostMessageBytes;
        });
    for (int number = 0; mayPassReadings && number < m_good.file().rankCount() && !m_deadline.hasExpired();
         ++number) {
        const RankId peer(number);
        const Status loaded = co_await attempt(m_good.load(peer, m_deadline));
        while (loaded && peer != rank && m_good.ranks().at(peer).variants < kVariations) {
            co_await m_good.vary(peer, m_deadline);
        }
    }
    co_return Unit{};
}

Task<OutputComparison> ResultComparison::compareStream(RankId rank, int stream, const QByteArray& own) const {
    return Inquest::inBackground<OutputComparison>(std::bind_front(
        &explain::GoodOutput::compare, m_good.ranks().at(rank).streams.at(stream), own, m_rules));
}

Task<OutputComparison> ResultComparison::compareFile(const QVector<RankId>& writers, const QString& goodName,
                                                     TypedFile& own) const {
    // The replays may have used up their own time.
    const explain::FileRules rules{m_rules, m_tolerance,
                                   QDeadlineTimer(m_inquest.deadline.remainingTime() / 2)};
    return own.compare(m_good.goodFile(goodName, writers), rules);
}

Task<OutputComparison> ResultComparison::compareOutput(QVector<RankId> writers, OutputName name,
                                                       Comparison compareOnce) {
    const auto variantsOf = [this](RankId one) { return m_good.ranks().at(one).variants; };
    constexpr unsigned kMostVariants = 6 * kVariations;
    OutputComparison found;
    for (qsizetype before = -1;;) {
        const RankId rank = std::ranges::min(writers, {}, variantsOf);
        const unsigned variants = variantsOf(rank);
        found = co_await compareOnce();
        dropExpected(found, name);
        if (name.stream == 2 || (name.stream == 1 && m_messages.restart)) {
            found.doubt.clear();
        }
        // A doubt is worth one round, since a date or a process id can be all that differs.
        if (found.differences.isEmpty() &&
            (!found.doubt.isEmpty() || (!found.gap.isEmpty() && found.agreeing != 0)) &&
            variants < kVariations && !m_deadline.hasExpired()) {
            co_await m_good.vary(rank, m_deadline);
            continue;
        }
        // Rounded timers can keep their values by chance, so the rounds go on while they explain more.
        const bool endsRound = variants != 0 && variants % kVariations == 0;
        if (found.differences.isEmpty() || variants == kMostVariants ||
            (endsRound && std::exchange(before, found.unexplained) == found.unexplained)) {
            break;
        }
        // Without peers, only a number with few digits can have kept its value by chance.
        static const QRegularExpression kManyDigits(uR"([1-9](\.?\d){7,}[1-9])"_s);
        if (endsRound && m_good.file().rankCount() == 1 && !m_good.ranks().at(rank).hasLeftLog &&
            found.differences.first().goodNumber.contains(kManyDigits)) {
            break;
        }
        if (m_deadline.hasExpired()) {
            m_coverage.mayVary = true;
            break;
        }
        if (variants == kVariations) {
            const QString line = found.differences.first().line;
            co_await varyPeers(rank, line);
        }
        for (const RankId writer : std::as_const(writers)) {
            if (variantsOf(writer) == variants) {
                co_await m_good.vary(writer, m_deadline);
            }
        }
    }
    const auto hasLeftLog = [this](RankId one) { return m_good.ranks().at(one).hasLeftLog; };
    m_coverage.mayVary |= !found.differences.isEmpty() && std::ranges::any_of(writers, hasLeftLog);
    m_coverage.agreeing += found.agreeing;
    m_coverage.varying += found.varying;
    m_coverage.firstVarying =
        m_coverage.firstVarying.isEmpty() ? found.firstVarying : m_coverage.firstVarying;
    co_return found;
}

Task<> ResultComparison::compareStreams(RankId rank) {
    const OutputLog& output = m_inquest.session.queries.output();
    std::map<int, QByteArray> streams;
    for (const OutputLog::Printed& line : output.lines()) {
        if (line.rank == rank) {
            streams[line.stream].append(line.text).append('\n');
        }
    }
    if (!m_messages.sameRanks && rank != RankId(0)) { // it has other data than its namesake
        m_coverage.otherRanks.insert(m_coverage.otherRanks.size(), streams.contains(1) ? 1 : 0, rank);
        co_return Unit{};
    }
    if (!m_deadline.hasExpired() || rank == RankId(0)) {
        const Status loaded = co_await attempt(m_good.load(rank, m_deadline));
        m_coverage.error = loaded ? m_coverage.error : loaded.error().text;
    }
    for (int stream = 1; stream <= 2; ++stream) {
        const OutputName name{stream};
        if (output.droppedLines() != 0 || !m_good.ranks().contains(rank) ||
            !m_good.ranks().at(rank).streams.contains(stream)) {
            m_coverage.otherRanks << rank;
            co_return Unit{};
        }
        const QByteArray bytes = streams[stream] + output.unfinishedLine(rank, stream);
        const QVector<RankId> writers{rank};
        const Comparison once = [&] { return compareStream(rank, stream, bytes); };
        const OutputComparison found = co_await compareOutput(writers, name, once);
        if (!found.differences.isEmpty()) {
            m_found.push_back({rank, name, found.differences.first()});
        } else if (!found.doubt.isEmpty() && m_coverage.doubt.isEmpty()) {
            m_coverage.doubt = u"The output of rank %1 differs: %2"_s.arg(rankText(rank), found.doubt);
        }
    }
    m_coverage.ranks << rank;
    co_return Unit{};
}

Task<QString> ResultComparison::loadAllRanks() {
    // The replay of a recording has private files, and the real ones may be those of any run.
    if (replaysRecording(m_inquest)) {
        co_return u"this run is a recording, and the file may be that of another run"_s;
    }
    for (int rank = 0; rank < m_good.file().rankCount(); ++rank) {
        const Status loaded = co_await attempt(m_good.load(RankId(rank), m_deadline));
        if (!loaded) {
            co_return u"rank %1 of the good run cannot be replayed: %2"_s.arg(QString::number(rank),
                                                                              loaded.error().text);
        }
    }
    co_return QString();
}

// Fortran opens its inputs for writing too, and libraries keep caches.
QStringList ResultComparison::filledGoodFiles() const {
    QStringList names;
    for (const auto& [rank, results] : m_good.ranks()) {
        for (const auto& [name, copy] : results.files) {
            if (QFileInfo(copy.path).size() != 0 && !isCacheName(name)) {
                names << name;
            }
        }
    }
    names.removeDuplicates();
    return names;
}

/// A replay keeps the copies of removed files. Each file that this run has removed accounts for one.
Task<> ResultComparison::doubtUnwritten(QStringList names) {
    const FileFindings journal = co_await m_inquest.session.run.listOutputs();
    const std::function<QStringList()> list = std::bind_front(explain::oldestFirst, journal.outputs);
    const QStringList existing = co_await Inquest::inBackground(list);
    if (journal.listsAll && !m_messages.restart && !replaysRecording(m_inquest) &&
        names.size() > journal.outputs.size() - existing.size()) {
        for (const QString& name : std::as_const(names)) {
            m_coverage.files.doubts.push_back({name, u"this run has not written it"_s});
        }
    }
    co_return Unit{};
}

Task<> ResultComparison::compareFiles() {
    const FileFindings journal = co_await listWrittenFiles(m_inquest);
    for (const QString& file : journal.remoteOutputs) {
        m_coverage.files.gaps.push_back({file, u"it lies on another host's own disk"_s});
    }
    if (journal.outputs.isEmpty()) {
        const QStringList all = filledGoodFiles();
        co_return co_await doubtUnwritten(all);
    }
    const QString obstacle = co_await loadAllRanks();
    const QMap<QString, QVector<RankId>> writersByFile(m_good.writersByFile());
    QStringList names;
    QSet<QString> knownFiles(journal.inputs.begin(), journal.inputs.end());
    for (const QString& path : journal.outputs) {
        names << OutputName::ofFile(path, m_directory).file;
        if (writersByFile.contains(names.last())) {
            knownFiles.insert(path);
        } else {
            knownFiles.remove(path);
        }
    }
    const QStringList originals = knownFiles.values();
    const QSet<QString> uneven =
        hasSameLayout() ? QSet<QString>() : explain::unevenSeries(names, writersByFile.keys());
    QStringList unwritten = filledGoodFiles();
    const QHash<QString, QString> renamed = explain::pairRenamed(names, unwritten);
    for (auto pair = renamed.begin(); pair != renamed.end(); ++pair) {
        m_rules.names << QFileInfo(pair.key()).fileName() << QFileInfo(pair.value()).fileName();
    }
    for (const QString& path : journal.outputs) {
        const OutputName name = OutputName::ofFile(path, m_directory);
        const OutputName goodName{0,
                                  writersByFile.contains(name.file) ? name.file : renamed.value(name.file)};
        const QVector<RankId> writers = writersByFile.value(goodName.file);
        unwritten.removeOne(goodName.file);
        OutputComparison found{
            .gap = obstacle, .doubt = u"the good run has not written it, or only through a child process"_s};
        if (obstacle.isEmpty() && !writers.isEmpty()) {
            TypedFile own(m_inquest, path);
            const Comparison once = [&] { return compareFile(writers, goodName.file, own); };
            found = co_await compareOutput(writers, goodName, once);
            m_coverage.hasReadFile |= found.agreeing != 0;
        } else if (name.file.contains(u"__pycache__/")) {
            continue;
        } else if (obstacle.isEmpty() && isHelperProcess(m_inquest, journal.firstWriters.value(path))) {
            // A replay starts no child process, such as cp.
            const std::function<QString()> search = std::bind_front(originalOfCopy, path, originals);
            const QString original = co_await Inquest::inBackground(search);
            if (!original.isEmpty()) {
                m_inquest.noteAbout(
                    u"Copies of other files were left out: %1"_s,
                    u"%1 of %2"_s.arg(name.file, OutputName::ofFile(original, m_directory).file));
                continue;
            }
        }
        if (!writers.isEmpty() && goodName.file != name.file) { // the pairing can be wrong
            m_inquest.noteAbout(u"Files with other names were paired: %1"_s,
                                u"%1 with %2"_s.arg(name.file, goodName.file));
            m_coverage.files.add(name.file, found);
            continue;
        }
        const bool differs = !found.differences.isEmpty() ||
                             (found.hasOtherBytes && (!found.doubt.isEmpty() || !found.gap.isEmpty()));
        if (differs && (m_messages.restart || uneven.contains(name.file))) {
            found = {.gap = m_messages.restart ? "it differs, but a restart writes other parts"_L1
                                               : explain::kUnevenSeries};
        }
        // In a repetition, bytes of an unknown type are often padding, addresses or tables in their order.
        if (!found.differences.isEmpty() && !(isRepetition() && hasUnknownType(found.differences.first()))) {
            m_found.push_back({writers.first(), name, found.differences.first()});
            if (hasUnknownType(found.differences.first())) {
                m_inquest.noteAbout(
                    u"Only the bytes of %1 were compared, because no write tells a floating-point type for them"_s,
                    name.file);
            }
            if (found.differences.first().isReal() && !found.differences.first().isFaint()) {
                co_return Unit{};
            }
        } else {
            m_coverage.files.add(name.file, found);
        }
    }
    co_return co_await doubtUnwritten(unwritten);
}

Task<std::optional<DifferingResult>> ResultComparison::findDifference() {
    m_inquest.setActivity(u"comparing the results"_s);
    const auto kindOf = [](const DifferingResult& one) {
        return std::pair(one.difference.isReal() ? OutputDifference::Kind::Real : one.difference.kind,
                         one.difference.isFaint());
    };
    const auto hasNumber = [&] {
        return std::ranges::any_of(m_found, [](const DifferingResult& one) {
            return one.difference.kind < OutputDifference::Kind::Text && !one.difference.isFaint();
        });
    };
    for (int rank = 0; rank < m_inquest.timeline().rankCount() && !hasNumber(); ++rank) {
        co_await compareStreams(RankId(rank));
    }
    if (!hasNumber()) {
        co_await compareFiles();
    }
    m_coverage.hasTimedOut =
        m_deadline.hasExpired() && !(m_coverage.otherRanks.isEmpty() && m_coverage.files.gaps.empty());
    co_return m_found.empty() ? std::nullopt : std::optional(std::ranges::min(m_found, {}, kindOf));
}

Task<bool> ResultComparison::variesByItself(const compare::Difference& difference) {
    if (!difference.good.known() || difference.goodBytes > trace::varied::kMostMessageBytes ||
        (!difference.values && difference.kind != compare::Difference::Kind::Data)) {
        co_return false;
    }
    const RankId rank = difference.good.rank;
    // The result of a gather has one block of each rank, but the sender's own data begins at 0.
    const quint64 blocks = difference.call.function == trace::FunctionId::Gather ||
                                   difference.call.function == trace::FunctionId::Allgather
                               ? quint64(m_good.file().rankCount())
                               : 1;
    const auto varies = [&](quint64 offset, quint64 bytes) {
        offset %= std::max<quint64>(difference.goodBytes / blocks, 1);
        const quint64 end = difference.good.event.value() + 1;
        const auto& words = m_good.ranks().at(rank).varyingWords;
        return words.lower_bound({end, offset / 4 * 4}) != words.lower_bound({end, offset + bytes});
    };
    const auto allVary = [&] {
        const auto& values = difference.values;
        return values ? varies(values->first.offset, values->first.bad.size()) &&
                            varies(values->lastOffset, values->first.bad.size())
                      : varies(0, difference.goodBytes);
    };
    const Status loaded = co_await attempt(m_good.load(rank, m_deadline));
    while (loaded && !allVary() && m_good.ranks().at(rank).variants < kVariations &&
           !m_deadline.hasExpired()) {
        co_await m_good.vary(rank, m_deadline);
    }
    co_return loaded&& allVary();
}

} // namespace stopline::replay
