#include "replay/debugger/job/recorder/private_contents.h"

#include "gdbmi/base/native/native_text.h"
#include "replay/debugger/files/journal_archive.h"
#include "replay/debugger/job/history/stored_history.h"
#include "replay/debugger/job/launch/launch_plan.h"
#include "replay/debugger/job/launch/replay_launch.h"
#include "replay/debugger/job/recorder/recording_files.h"
#include "replay/debugger/launcher/launcher_rewrite.h"
#include "replay/model/recording/recording_name.h"
#include "replay/model/recording/recording_reader.h"
#include "replay/model/recording/recording_writer.h"
#include "replay/model/recording/stored_contributions.h"
#include "replay/model/recording/value_filter.h"

#include <QFile>

namespace stopline::replay {

using namespace Qt::StringLiterals;

namespace {

/// Returns the variables as NAME=VALUE.
QStringList takeVariablesFrom(QStringList& words) {
    const agent::LauncherKind kind = agent::kindFromWords(words);
    const auto parsed = agent::parseCommand(words, kind);
    // If the program's place is unclear, any word may be an option.
    const agent::LauncherCommand unclear{words.value(0), kind, {{words.mid(1), {}, 0}}};
    agent::LauncherCommand command = parsed ? parsed.value() : unclear;
    QStringList variables = agent::takeVariables(command);
    if (!variables.isEmpty()) {
        words = parsed ? agent::commandWords(command)
                       : QStringList(command.launcher) + command.contexts.first().options;
    }
    return variables;
}

/// The bytes of a chunk in the stripped copy. Types that this release does not know are left out.
std::optional<std::string> strippedChunk(ChunkType type, std::string_view bytes, const RecordingFile& file) {
    const auto with = [bytes](FileFields changed) {
        changed.merge(decodeFileFields(bytes));
        return encodeFileFields(changed);
    };
    switch (type) {
    case ChunkType::Job:
        return with({{"command", toNative(publicCommand(file).join(u'\n'))},
                     {"stripped", file.stripped || !privateContents(file).isEmpty() ? "1" : "0"}});
    case ChunkType::Rank:
        return with({{"command", ""}});
    case ChunkType::End:
        return with({{"seal", ""}});
    case ChunkType::Values:
        return withoutSentSamples(withoutValuesOf(trace::ValueKind::Random, bytes));
    case ChunkType::Input:
        return "e";
    default:
        return type <= ChunkType::Start ? std::optional(std::string(bytes)) : std::nullopt;
    }
}

bool isStrippedCopyOf(const RecordingFile& original, const QString& path) {
    RecordingFile copy;
    return readRecordingFile(toNative(path), copy, BlocksIn::Skipped).empty() &&
           copy.started == original.started && copy.seal.empty() && privateContents(copy).isEmpty() &&
           !StoredHistory::exists(path, copy.started);
}

} // namespace

QStringList privateContents(const RecordingFile& file) {
    QStringList lines;
    if (!file.input.empty()) {
        lines << u"standard input (%1 bytes)"_s.arg(file.input.size());
    }
    QStringList command = recordedCommand(file);
    for (const QString& variable : takeVariablesFrom(command)) {
        lines << u"value of "_s + printable(variable.section(u'=', 0, 0));
    }
    if (std::ranges::any_of(file.ranks,
                            [](const RecordedRank& rank) { return hasRandomBytes(rank.values); })) {
        lines << u"random bytes that the ranks got from the system"_s;
    }
    const JournalFiles journal = listJournal(QByteArray::fromStdString(file.fileJournal));
    for (const QString& path : journal.saved) {
        lines << u"original contents of "_s + printable(path);
    }
    if (std::ranges::any_of(file.ranks, [](const RecordedRank& rank) {
            return rank.data.version != 0 || rank.data.bytes[0] + rank.data.bytes[1] != 0;
        })) {
        lines
            << u"data log: the contents of all messages, and whatever the ranks read from files and pipes"_s;
        for (const QString& path : journal.read) {
            lines << u"data log: contents of "_s + printable(path);
        }
    }
    if (std::ranges::any_of(file.ranks, [](const RecordedRank& rank) {
            return !rank.images.empty() || !rank.unfinishedImage.empty();
        })) {
        lines << u"images: the memory and environment of ranks, and their recent messages and inputs"_s;
    } else if (std::ranges::any_of(file.ranks, [](const RecordedRank& rank) {
                   return !StoredContributions(rank.values).empty();
               })) {
        lines << u"the ranks' recent contributions to reductions"_s;
    }
    for (const StoredCode& one : file.code) {
        const FileFields fields = decodeFileFields(one.description);
        lines << (fileNumber(fields, "installed", 0) != 0
                      ? u"copies of installed libraries"_s
                      : u"a copy of "_s + printable(fromNative(fileField(fields, "path"))));
    }
    if (!file.outputs.empty()) {
        lines << u"the job's output"_s;
    }
    if (!file.places.empty()) {
        lines << u"bookmarks, and values of variables at the saved places"_s;
    }
    if (!file.sources.empty()) {
        lines << u"source files of the program (%1)"_s.arg(file.sources.size());
    }
    lines.removeDuplicates();
    return lines;
}

QStringList publicCommand(const RecordingFile& file) {
    QStringList command = recordedCommand(file);
    takeVariablesFrom(command);
    return command;
}

QStringList publicCommandOf(const LaunchSpec& launch) {
    QStringList command = launchWords(launch);
    takeVariablesFrom(command);
    return command;
}

Result<QString> writeStrippedCopy(const QString& from, const QString& to) {
    const auto failed = [](const QString& why) { return Error{ErrorCode::Unavailable, why}; };
    if (const Status usable = checkRecordingName(to); !usable) {
        return usable.error();
    }
    const RecordingName name(to, RecordingName::Choice::Exact);
    if (name.isTaken()) {
        return failed(u"another run is using that name"_s);
    }
    const std::string source = QFile::encodeName(from).toStdString();
    RecordingFile file;
    RecordingWriter writer;
    std::string error = readRecordingFile(source, file, BlocksIn::Skipped);
    error = error.empty() ? writer.open(QFile::encodeName(to).toStdString()) : error;
    if (!error.empty()) {
        return failed(QString::fromStdString(error));
    }
    bool whole = writer.addInPieces(
        ChunkType::Files, withoutContents(QByteArray::fromStdString(file.fileJournal)).toStdString());
    error = forEachChunk(source, [&](const ChunkHeader& header, std::string_view bytes) {
        const auto type = static_cast<ChunkType>(header.type);
        if (const std::optional<std::string> kept = strippedChunk(type, bytes, file)) {
            whole = whole && writer.add(type, header.rank, *kept, header.position);
        }
    });
    if (!error.empty() || !whole) {
        writer.discard();
        return failed(whole ? QString::fromStdString(error) : qt_error_string(writer.fault()));
    }
    Result<QString> notice = isStrippedCopyOf(file, to) ? QString() : setAsideEarlierRecording(to);
    if (!notice) {
        writer.discard();
        return notice;
    }
    writer.share();
    error = writer.finish();
    return error.empty() ? notice : failed(QString::fromStdString(error));
}

} // namespace stopline::replay
