#include "replay/seeker/questions/experiment/inputs/rank_inputs.h"

#include "gdbmi/base/process/proc_files.h"
#include "gdbmi/source/input_text.h"
#include "replay/seeker/mechanisms/search/replayed_call.h"
#include "tracelib/format/process_stat.h"

#include <fnmatch.h>
#include <sstream>
#include <sys/stat.h>
#include <unistd.h>

namespace stopline::inputs {

namespace {

constexpr const char* kStandardInput = "standard input";

bool belongsToSystem(const std::string& path) {
    return ::fnmatch(
               "@(/@(proc|sys|etc|lib|lib64|usr/lib*|usr/share/locale*|usr/share/zoneinfo)/*|/dev/*random|"
               "*.@(so|so.*|debug|py|pyc))",
               path.c_str(), FNM_EXTMATCH) == 0;
}

std::string lineAround(std::string_view text, std::size_t offset) {
    constexpr std::string_view kEnds("\n\0", 2);
    const std::size_t begin = offset == 0 ? 0 : text.find_last_of(kEnds, offset - 1) + 1;
    return source::tidyLine(text.substr(begin, text.find_first_of(kEnds, offset) - begin));
}

bool beginsWithText(const std::string& bytes) {
    const std::string_view start(bytes.data(), std::min(bytes.find('\0'), bytes.size()));
    return start.size() > 2 && source::isPlainText(start) &&
           std::ranges::count_if(start, [](char c) { return (c & 0x80) != 0; }) * 20 < std::ssize(start);
}

} // namespace

const Passage::Delivery& Passage::deliveryOf(std::size_t offset) const {
    return *std::prev(std::ranges::upper_bound(deliveries, offset, {}, &Delivery::offset));
}

bool Passage::isText() const {
    return source.kind != Source::Kind::Element ||
           (source::isPlainText(bytes) && beginsWithText(bytes + "  "));
}

std::set<std::uint64_t> readingSegments(const experiment::Setup& setup) {
    const seek::CallLog log(setup.inquiry, setup.search.replays());
    std::set<std::uint64_t> segments = log.segmentsWithInput("read");
    segments.merge(log.segmentsWithInput("open", true));
    segments.merge(log.segmentsWithInput("fopen", true));
    return segments;
}

void RankInputs::addFiles(std::uint64_t segment, bool seesCloses) {
    const std::set<std::uint64_t> reading = readingSegments(m_setup);
    const auto later = reading.upper_bound(segment);
    const std::uint64_t end = later == reading.begin() ? 0 : (seesCloses ? segment : *std::prev(later)) + 1;
    const std::vector<seek::Root> roots = m_setup.search.replays().roots();
    if (roots.front().firstSegment == 0) {
        m_descriptors[STDIN_FILENO] = {kStandardInput};
    }
    for (std::size_t i = 0; i < roots.size() && roots[i].firstSegment < end; ++i) {
        const std::uint64_t stop = i + 1 < roots.size() ? std::min(end, roots[i + 1].firstSegment) : end;
        HookedReplay hooked(m_setup, m_hooks, roots[i].firstSegment);
        while (hooked.advance(stop) == HookedReplay::Stop::Returned) {
            onCall(hooked);
        }
    }
}

void RankInputs::onCall(HookedReplay& hooked) {
    using enum FileHook::Action;
    constexpr std::uint64_t kLongestPath = 4096;
    const HookedReplay::Call& call = hooked.call();
    const process::ProcessMemory& memory = hooked.replay().probe().memory();
    Descriptor& file = m_descriptors[call.descriptor];
    switch (call.hook.action) {
    case Open:
    case OpenAt:
        file = {memory.read(call.arguments.at(call.hook.action == Open ? 0 : 1), kLongestPath)};
        file.name.resize(std::min(file.name.find('\0'), file.name.size()));
        if (call.descriptor < 0 && !belongsToSystem(file.name) && m_failedOpen.kind == LastRead::Kind::None) {
            m_failedOpen = {LastRead::Kind::FailedOpen, Source{.file = file.name}, hooked.replay().spot()};
        } else if (call.descriptor >= 0 && file.name == m_failedOpen.source.file) {
            m_failedOpen = {}; // Fortran tries several modes
        }
        break;
    case Read:
    case ReadAt:
        if (call.result >= 0 && !belongsToSystem(file.name)) {
            onRead(call, memory);
        }
        break;
    case Seek:
        file.offset = call.result >= 0 ? std::uint64_t(call.result) : file.offset;
        break;
    case Close:
        if (file.passage != nullptr) {
            file.passage->isOpen = false;
        }
        file = {};
        break;
    }
}

void RankInputs::onRead(const HookedReplay::Call& call, const process::ProcessMemory& memory) {
    constexpr std::uint64_t kMostKeptBytes = 128 << 20;
    Descriptor& file = m_descriptors[call.descriptor];
    const auto size = std::uint64_t(call.result);
    const std::uint64_t offset = call.hook.action == FileHook::Action::ReadAt
                                     ? call.arguments[3]
                                     : std::exchange(file.offset, file.offset + size);
    if (!file.name.empty()) { // libc reads files of its own for an error message
        m_failedOpen = {};
        m_lastRead = nullptr;
    }
    if (m_keptBytes + size > kMostKeptBytes) {
        return;
    }
    if (file.passage == nullptr || file.passage->source.position + file.passage->bytes.size() != offset) {
        file.passage = &m_passages.emplace_back(
            Passage{.source = {Source::Kind::Element, file.name, offset}, .isOpen = true});
    }
    if (size == 0) {
        file.passage->endOfFile = call.end;
    } else {
        file.passage->deliveries.push_back({call.end, call.arguments[1], file.passage->bytes.size()});
        file.passage->bytes += memory.read(call.arguments[1], size);
    }
    file.passage->isShort = size < call.arguments[2];
    file.passage->stream = call.hook.hasStream ? call.arguments[0] : 0;
    m_keptBytes += size;
    m_lastRead = file.name.empty() ? m_lastRead : file.passage;
}

void RankInputs::addTextMessages(std::uint64_t segment) {
    constexpr std::size_t kMostMessages = 40; // each costs a probe
    constexpr std::uint64_t kSample = 64;
    constexpr std::uint64_t kLongestText = 4 << 20;
    seek::Replays& replays = m_setup.search.replays();
    const seek::CallLog log(m_setup.inquiry, replays);
    // The log restores the buffer of a small broadcast at its root too, as a plain store.
    const auto bytesOf = [&log](const trace::Effect& effect, std::uint64_t most) {
        using enum trace::EffectKind;
        const std::uint64_t size =
            effect.runs == 0 && effect.value <= kLongestText ? std::min(effect.value, most) : 0;
        if (effect.kind == Store) {
            return std::string(reinterpret_cast<const char*>(&effect + 1), size);
        }
        return effect.kind == Received || effect.kind == Produced
                   ? log.contents(trace::payloadOf(effect).position, size)
                   : "";
    };
    std::deque<std::pair<std::uint64_t, const trace::Effect*>> texts; // with the number of the call
    log.find(replays.roots().front(), [&](const trace::CallRecord& record) {
        trace::forEachEffect(trace::effectsOf(record), [&](const trace::Effect& effect) {
            if (record.call <= segment && record.call > replays.roots().front().firstSegment &&
                effect.base < trace::kArgumentBases && beginsWithText(bytesOf(effect, kSample)) &&
                !source::inputNumbers(bytesOf(effect, kLongestText)).empty()) {
                texts.emplace_back(record.call, &effect);
            }
        });
        while (texts.size() > kMostMessages) {
            texts.pop_front();
        }
        return record.call >= segment;
    });
    for (const auto& [serial, effect] : texts) {
        const seek::Address buffer = seek::ReplayedCall(replays, log, serial).facts().words[effect->base];
        m_passages.push_back({{Source::Kind::Text},
                              bytesOf(*effect, kLongestText),
                              {{{serial}, buffer + seek::Address(effect->offset)}}});
    }
}

void RankInputs::addCommandLine(std::uint64_t segment) {
    const seek::Root& root = m_setup.search.replays().rootOf(segment);
    const int pid = root.slot->pid.load();
    const trace::ProcessStat stat = trace::statOfProcess(pid);
    const seek::Address begin = stat.numberOrZero(trace::StatField::ArgumentsBegin);
    const seek::Address environment = stat.numberOrZero(trace::StatField::EnvironmentBegin);
    std::istringstream words(
        process::ProcessMemory(pid).read(begin, stat.numberOrZero(trace::StatField::EnvironmentEnd) - begin));
    seek::Address at = begin;
    std::uint64_t number = 0;
    std::string option;
    for (std::string word; std::getline(words, word, '\0'); at += word.size() + 1, ++number) {
        if (at < environment && number > 0) {
            m_passages.push_back(
                {{Source::Kind::Argument, {}, number, option + word}, word, {{{root.firstSegment}, at}}});
            option = word.starts_with('-') && source::inputNumbers(word).empty() ? word + ' ' : "";
        } else if (at >= environment && ::fnmatch("*=[-+.0-9]*", word.c_str(), 0) == 0 &&
                   ::fnmatch("@(OMPI|PMIX|PMI|STOPLINE)_*", word.c_str(), FNM_EXTMATCH) != 0) {
            m_passages.push_back({{Source::Kind::Variable, {}, 0, word}, word, {{{root.firstSegment}, at}}});
        }
    }
}

std::string RankInputs::contentsOf(const std::string& name) const {
    std::string contents;
    for (const Passage& one : m_passages) {
        if (one.source.kind == Source::Kind::Element && one.source.file == name &&
            one.source.position <= contents.size()) {
            contents.replace(one.source.position, one.bytes.size(), one.bytes);
        }
    }
    return contents;
}

bool RankInputs::isMadeByJob(const std::string& name) const {
    const trace::ProcessStat agentStat = trace::statOfProcess(m_setup.inquiry.control.agent);
    const auto seconds = [](const timespec& time) {
        return double(time.tv_sec) + 1e-9 * double(time.tv_nsec);
    };
    timespec now{};
    timespec sinceBoot{};
    ::clock_gettime(CLOCK_REALTIME, &now);
    ::clock_gettime(CLOCK_BOOTTIME, &sinceBoot);
    const double start =
        seconds(now) - seconds(sinceBoot) +
        double(agentStat.numberOrZero(trace::StatField::StartTime)) / double(::sysconf(_SC_CLK_TCK));
    const std::string directory =
        process::directoryLink(m_setup.search.replays().roots().back().slot->pid.load()) + '/';
    struct stat status {};
    return name != kStandardInput &&
           (name.empty() || ::stat((name.starts_with('/') ? name : directory + name).c_str(), &status) != 0 ||
            seconds(status.st_mtim) > start);
}

Source RankInputs::sourceOf(const Passage& passage, std::size_t offset) const {
    Source found = passage.source;
    if (found.kind == Source::Kind::Text) {
        found.text = lineAround(passage.bytes, offset);
    }
    if (found.kind != Source::Kind::Element) {
        return found;
    }
    found.position += offset;
    if (!passage.isText()) {
        return found.file.empty() ? Source() : found;
    }
    const std::string contents = passage.source.position == 0 ? passage.bytes : contentsOf(found.file);
    if (found.file.empty() || found.position >= contents.size()) {
        return {.kind = Source::Kind::Text, .text = lineAround(passage.bytes, offset)};
    }
    found.text = lineAround(contents, found.position);
    found.position =
        1 + std::uint64_t(std::ranges::count(std::string_view(contents).substr(0, found.position), '\n'));
    found.kind = isMadeByJob(found.file) ? Source::Kind::Text : Source::Kind::Line;
    return found;
}

ReadNumber RankInputs::numberAt(const Passage& passage, std::size_t offset, std::size_t size) const {
    const std::string& name = passage.source.file;
    if (passage.source.kind != Source::Kind::Element || name.empty() || name == kStandardInput) {
        return {};
    }
    const bool isText = passage.isText();
    const std::size_t line = isText && offset != 0 ? passage.bytes.rfind('\n', offset - 1) + 1 : offset;
    const std::size_t begin = line - std::min(line, ReadNumber::kContextBytes);
    return {.before = passage.bytes.substr(begin, offset - begin),
            .bytes = passage.bytes.substr(offset, size),
            .after = passage.bytes.substr(offset + size, ReadNumber::kContextBytes),
            .isText = isText,
            .isMadeByJob = isMadeByJob(name)};
}

Source RankInputs::locate(const std::string& line) const {
    const std::vector<std::string> wanted = source::inputWords(line);
    std::set<std::string> seen;
    std::vector<Source> equal;
    std::vector<Source> longer;
    for (const Passage& one : m_passages) {
        const std::string& name = one.source.file;
        if (wanted.empty() || !seen.insert(name).second || !one.isText() || isMadeByJob(name)) {
            continue;
        }
        const std::string contents = contentsOf(name);
        std::uint64_t number = 0;
        for (const std::string_view own : source::inputLines(contents)) {
            ++number;
            if (const auto words = source::inputWords(own); !std::ranges::search(words, wanted).empty()) {
                (words == wanted ? equal : longer)
                    .push_back({Source::Kind::Line, name, number, source::tidyLine(own)});
            }
        }
    }
    const std::vector<Source>& best = equal.empty() ? longer : equal;
    return best.size() == 1 ? best.front() : Source();
}

} // namespace stopline::inputs
