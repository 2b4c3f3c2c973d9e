#include "tracelib/preload/features/checks/call_stacks.h"

#include "tracelib/format/control/python_control.h"
#include "tracelib/format/logs/data_log.h"
#include "tracelib/preload/base/memo.h"
#include "tracelib/preload/base/unwinding.h"
#include "tracelib/preload/logs/values/values.h"

#include <algorithm>
#include <cstdio>

namespace stopline::preload {

namespace {

std::uint64_t withScriptFrame(std::uint64_t hash, const ScriptFrame& frame) {
    hash = trace::chainHash(mixKey(hash, frame.line), frame.file, std::strlen(frame.file));
    return trace::chainHash(hash, frame.function, std::strlen(frame.function));
}

} // namespace

void CallStacks::addToCall(CallMark& mark, const void* frame, const ScriptStack& script) {
    const Word caller = machine::returnAddressAt(machine::returnSlotOf(frame));
    m_count = m_walker.walk(frame, m_frames);
    if (trace::isPythonSite(mark.site)) { // a stack starts with the site of its call
        mark.stack = frameNumber(numberOf({m_frames, m_count}, script), Word(mark.site), nullptr);
        return;
    }
    Word* const end = m_frames + m_count;
    Word* first = std::find_if(m_frames, end, [&mark](Word address) {
        return mark.site != 0 ? address == Word(mark.site) : isProgramCode(fromWord<const void*>(address));
    });
    if (first == end) {
        m_frames[0] = mark.site != 0 ? Word(mark.site) : caller;
        first = m_frames;
    }
    mark.site = std::uint64_t(*first);
    mark.stack = numberOf({first, std::max(end, first + 1)}, script);
}

void CallStacks::addToEnd(CallMark& mark, bool interrupted, const ScriptStack& script) {
    m_count = 0;
    forEachFrame([&](const NativeFrame& frame) {
        if (m_count > 0 || frame.interrupted || !interrupted) {
            m_frames[m_count++] = frame.returnAddress;
        }
        return m_count < kMostFrames;
    });
    mark.site = m_count > 0 ? std::uint64_t(m_frames[0]) : 0;
    mark.stack = numberOf({m_frames, m_count}, script);
}

void CallStacks::addToScript(CallMark& mark, const ScriptStack& script) {
    mark.stack = numberOf({}, script);
}

std::uint32_t CallStacks::numberOf(std::span<const Word> native, const ScriptStack& script) {
    if (script.count > 0 && !native.empty()) { // Python's frames stand for those of its interpreter
        native = {native.begin(), std::find_if(native.begin() + 1, native.end(), isInterpreterCode)};
    }
    const std::span lines(script.frames, script.count);
    std::uint64_t hash = 1;
    for (const Word address : native) {
        hash = mixKey(hash, address);
    }
    for (const ScriptFrame& frame : lines) {
        hash = withScriptFrame(hash, frame);
    }
    std::uint32_t& number = m_stackNumbers[hash];
    if (number == 0) {
        std::for_each(lines.rbegin(), lines.rend(),
                      [&](const ScriptFrame& frame) { number = frameNumber(number, 0, &frame); });
        std::for_each(native.rbegin(), native.rend(),
                      [&](Word address) { number = frameNumber(number, address, nullptr); });
    }
    return number;
}

/// 0 when the log is full.
std::uint32_t CallStacks::frameNumber(std::uint32_t caller, Word address, const ScriptFrame* script) {
    const std::uint64_t key = mixKey(mixKey(1, caller), address);
    std::uint32_t& number = m_frameNumbers[script != nullptr ? withScriptFrame(key, *script) : key];
    if (number == 0) {
        char names[1024];
        const int length = script == nullptr ? 0
                                             : std::snprintf(names, sizeof names, "%.800s%c%.200s",
                                                             script->file, 0, script->function);
        const CallMark frame{script != nullptr ? std::uint64_t(script->line) : 0, 0, std::uint64_t(address),
                             false, m_lastNumber + 1};
        if (m_reporter.writeBulk(CheckRecord::Kind::Frame, frame, caller, {names, std::size_t(length)})) {
            number = ++m_lastNumber;
        }
    }
    return number;
}

void CallStacks::logUse(const CallMark& mark) {
    if (std::exchange(m_lastUses[mark.site << 16U | mark.thread], mark.stack) != mark.stack) {
        // The stack has the site, and these records can be many.
        m_reporter.writeBulk(CheckRecord::Kind::Stack, {mark.event, mark.thread, 0, true, mark.stack}, 0);
    }
}

} // namespace stopline::preload
