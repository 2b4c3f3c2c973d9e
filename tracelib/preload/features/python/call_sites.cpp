#include "tracelib/preload/features/python/call_sites.h"

#include "tracelib/preload/features/checks/memory.h"
#include "tracelib/preload/features/checks/reporter.h"
#include "tracelib/preload/rank/process/rank.h"

#include <algorithm>
#include <cstdio>

namespace stopline::preload {

const void* PythonCallSites::threadState() const {
    if (python.isInitialized() == 0) {
        return nullptr;
    }
    return threadPointer() == m_firstThread ? m_firstState : python.threadState();
}

PythonCallSites::Line PythonCallSites::callingLine() const {
    Line line;
    m_frames.forEachFrame(threadState(), [&](const void* frame, PythonObject code) {
        const CodeFacts facts = m_frames.factsOf(code);
        if (facts.isUsers || (facts.hasFile && line.code == nullptr)) {
            line = {code, m_frames.instructionOf(frame, code), facts.key};
        }
        return !facts.isUsers;
    });
    return line;
}

std::uint64_t PythonCallSites::define(const Line& line, std::uint64_t key) {
    const int number = python.lineOfInstruction(line.code, line.instruction);
    const std::uint64_t site = trace::kPythonSiteBit | (mixKey(key, number) & (trace::kPythonSiteBit - 1));
    char names[960];
    FrameReader::fileOf(line.code, {names, 800});
    const std::size_t name = std::strlen(names) + 1;
    FrameReader::nameOf(line.code, std::span(names).subspan(name));
    Reporter::write(CheckRecord::Kind::Site, {0, 0, site, false}, std::uint64_t(std::max(number, 0)),
                    {names, name + std::strlen(names + name)});
    return site;
}

void PythonCallSites::logException(const char* text, const ScriptStack& stack) {
    const std::span frames(stack.frames, stack.count);
    if (!rank.owner || frames.empty()) {
        return;
    }
    const auto own = std::ranges::find_if_not(frames, isInstalledPath, &ScriptFrame::file);
    const ScriptFrame& frame = own != frames.end() ? *own : frames.front();
    char names[960];
    const int length = std::snprintf(names, sizeof names, "%.800s%c%.150s", frame.file, '\0', frame.function);
    const std::uint64_t hash = trace::chainHash(mixKey(1, frame.line), names, std::size_t(length));
    const std::uint64_t site = trace::kPythonSiteBit | (hash & (trace::kPythonSiteBit - 1));
    Reporter::write(CheckRecord::Kind::Site, {0, 0, site, false}, std::uint64_t(frame.line),
                    {names, std::size_t(length)});
    CheckRecord record;
    record.kind = CheckRecord::Kind::Problem;
    record.problem = RankProblem::Exception;
    record.call = {rank.recorder.lastEvent(), thread.ordinal, site, false};
    record.text = text;
    Reporter::write(record);
}

std::uint64_t PythonCallSites::siteOf(std::uint64_t native, std::uint16_t function) {
    const std::uint64_t installed = m_installedCallers.get(mixKey(1, Word(native)), [native] {
        const char* path = moduleAt(Word(native)).path;
        // ctypes calls through libffi, and the code of a JIT compiler has no file.
        return path == nullptr || isInstalledPath(path) || std::strstr(path, "/mpi4py/") != nullptr ||
               std::strstr(path, "/libffi") != nullptr;
    });
    const Line line = installed != 0 ? callingLine() : Line();
    if (line.code == nullptr) {
        return native;
    }
    // As with addresses, each function of a line has its own site.
    const std::uint64_t key = mixKey(line.key, function);
    return m_sites.get(mixKey(key, line.instruction), [&] { return define(line, key); });
}

} // namespace stopline::preload
