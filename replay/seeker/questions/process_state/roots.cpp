#include "replay/seeker/questions/process_state/roots.h"

#include "gdbmi/base/processor/processor.h"
#include "gdbmi/debuginfo/dwarf_lines.h"
#include "gdbmi/debuginfo/function_names.h"
#include "tracelib/machine/machine.h"

#include <algorithm>
#include <dwarf.h>
#include <elfutils/libdwfl.h>

namespace stopline::verify {

namespace {

constexpr std::size_t kMostFrames = 4096;
constexpr Address kNoAddress = Address{1} << 63;

using debuginfo::FrameState;

std::vector<FrameState> framesOfThread(ProcessView& process, const RegisterSet& thread,
                                       debuginfo::ProcessImage& image) {
    return image.frameStates({thread, [&process](Address at) { return process.space.word(at); }},
                             kMostFrames);
}

/// The program's frames of all threads, by their place on the stack.
std::map<Address, FrameState, std::greater<>> ownFrames(ProcessView& process,
                                                        debuginfo::ProcessImage& image) {
    std::map<Address, FrameState, std::greater<>> frames;
    for (const RegisterSet& thread : process.threads) {
        for (FrameState& frame : framesOfThread(process, thread, image)) {
            if (process.files.isOwn(frame.code) && frame.cfa != UINT64_MAX) {
                frames[frame.cfa] = std::move(frame);
            }
        }
    }
    return frames;
}

expression::ThreadView viewOf(ProcessView& process, const FrameState& frame) {
    return {frame.registers, [](unsigned) -> std::string { throw expression::NoValue("not saved"); },
            [&process](Address address, std::uint64_t size) { return process.space.read(address, size); }};
}

/// Lets DWARF's expressions read a variable outside memory at `key`. The bounds of a Fortran array need that.
void placeAt(Address key, const expression::Storage& place, expression::ThreadView& thread) {
    thread.read = [key, bytes = place.bytes, read = thread.read](Address address, std::uint64_t size) {
        if (address < key) {
            return read(address, size);
        }
        std::string known;
        for (Address at = address - key; known.size() < size && at < bytes.size() && bytes[at]; ++at) {
            known += *bytes[at];
        }
        return known;
    };
}

/// One frame that both processes have. They may be the same process.
class FramePair {
  public:
    FramePair(ProcessView& live, const FrameState& liveFrame, ProcessView& replayed,
              const FrameState& replayedFrame)
        : m_live(live), m_frame(liveFrame),
          m_replayedFrame(replayedFrame), m_around{{}, viewOf(live, liveFrame)},
          m_replayedThread(viewOf(replayed, replayedFrame)) {}

    void addVariables(debuginfo::ProcessImage& image, std::vector<Root>& roots) {
        expression::CodePoint& point = m_around.point;
        point.module = image.withDebugInformation(m_live.files.at(m_frame.code)->path);
        const auto function = point.module != nullptr ? image.functionAt(m_frame.code) : std::nullopt;
        m_function = function ? std::string(debuginfo::nameOf(*function))
                              : debuginfo::readableFunctionName(image.symbolAt(m_frame.code));
        if (function) {
            point.address = m_frame.code;
            point.function = *function;
            dwfl_module_getdwarf(point.module, &point.bias);
            Dwarf_Die unit;
            m_around.fortran = dwarf_diecu(&point.function, &unit, nullptr, nullptr) != nullptr &&
                               debuginfo::isFortranUnit(&unit);
            addScope(*function, m_function, roots);
        }
    }

    void addWords(std::vector<Root>& roots) const {
        Root words{Root::Kind::Frame, stackPointer(), stackPointer(), m_frame.cfa - stackPointer()};
        words.function = m_function;
        words.name = fileNameOf(m_live.files.at(m_frame.code)->path);
        roots.push_back(words);
        for (const int number : machine::kSavedRegisters) {
            const auto append = [number](std::string& bytes, const FrameState& frame) {
                bytes.append(reinterpret_cast<const char*>(&frame.registers.at(std::size_t(number))),
                             sizeof(Address));
            };
            append(words.liveBytes, m_frame);
            append(words.replayedBytes, m_replayedFrame);
        }
        words.live = words.replayed = keyOf(0);
        words.size = words.liveBytes.size();
        roots.push_back(std::move(words));
    }

  private:
    [[nodiscard]] Address stackPointer() const { return m_frame.registers[processor::kSp]; }
    [[nodiscard]] Address keyOf(std::uint64_t variable) const {
        constexpr std::uint64_t kMixer = 0x9e37'79b9'7f4a'7c15;
        return kNoAddress | (m_frame.cfa * kMixer + variable) * kMixer >> 22 << 20;
    }

    void addScope(Dwarf_Die scope, const std::string& function, std::vector<Root>& roots) {
        for (Dwarf_Die child : debuginfo::childrenOf(scope)) {
            const int tag = debuginfo::tagOf(child);
            if (tag == DW_TAG_variable || tag == DW_TAG_formal_parameter) {
                try {
                    addVariable(child, function, roots);
                } catch (const std::runtime_error&) {
                    continue; // it has no location here
                }
            } else if ((tag == DW_TAG_lexical_block || tag == DW_TAG_inlined_subroutine) &&
                       dwarf_haspc(&child, m_frame.code - m_around.point.bias) > 0) {
                addScope(child,
                         tag == DW_TAG_lexical_block ? function : std::string(debuginfo::nameOf(child)),
                         roots);
            }
        }
    }

    void addVariable(Dwarf_Die variable, const std::string& function, std::vector<Root>& roots) {
        constexpr std::uint64_t kArgumentBytes = 1024; // lie in the caller's frame
        const auto type = debuginfo::plainTypeOf(variable);
        if (!type || debuginfo::nameOf(variable).empty()) {
            return;
        }
        const expression::StorageTerm locate = expression::storageOf(variable, m_around.point);
        const expression::Storage live = locate(m_around.thread);
        const expression::Storage replayed = locate(m_replayedThread);
        const bool isAlone = &m_frame == &m_replayedFrame;
        Root root{Root::Kind::Variable};
        root.size = bytesOf(*type, live.address.value_or(0), m_around);
        if (live.address && replayed.address) {
            // Statics and the actual arguments of Fortran are compared where they belong.
            const Range frame{stackPointer() - processor::kRedZone,
                              m_frame.cfa + (m_around.fortran ? 0 : kArgumentBytes)};
            root.live = root.replayed = *live.address;
            root.elsewhere = !frame.holds(root.live) || root.size > frame.end - root.live;
            if (live.address != replayed.address || (root.elsewhere && !isAlone)) {
                return;
            }
        } else {
            root.live = root.replayed = keyOf(dwarf_dieoffset(&variable));
            root.size = std::min({root.size, live.bytes.size(), replayed.bytes.size()});
            for (std::size_t i = 0; i < root.size; ++i) {
                root.liveBytes += replayed.bytes[i] ? live.bytes[i].value_or(0) : '\0';
                root.replayedBytes += live.bytes[i] ? replayed.bytes[i].value_or(0) : '\0';
            }
        }
        root.name = debuginfo::nameOf(variable);
        root.function = function;
        root.variable = variable;
        root.frame = m_frame.cfa;
        root.around = m_around;
        if (!live.address) {
            placeAt(root.live, live, root.around.thread);
        }
        if (root.size != 0 || root.elsewhere) {
            roots.push_back(std::move(root));
        }
    }

    ProcessView& m_live;
    const FrameState& m_frame;
    const FrameState& m_replayedFrame;
    Surroundings m_around;
    expression::ThreadView m_replayedThread;
    std::string m_function;
};

void addData(const ProcessView& live, const ProcessView& replayed, std::vector<Root>& roots) {
    for (const LoadedFile& file : live.files.all()) {
        const LoadedFile* other = replayed.files.named(file.path);
        if (other == nullptr) {
            continue;
        }
        for (const Range& range : file.variables) {
            roots.push_back({Root::Kind::Data, range.begin,
                             range.begin - file.extent.begin + other->extent.begin, range.size()});
            roots.back().name = file.path;
        }
    }
}

} // namespace

std::vector<Root> findRoots(ProcessView& live, ProcessView& replayed, debuginfo::ProcessImage& image) {
    std::vector<Root> roots;
    addData(live, replayed, roots);
    const auto liveFrames = ownFrames(live, image);
    const auto replayedFrames = ownFrames(replayed, image);
    std::vector<FramePair> pairs;
    for (const auto& [cfa, frame] : liveFrames) {
        if (const auto other = replayedFrames.find(cfa);
            other != replayedFrames.end() && other->second.code == frame.code) {
            pairs.emplace_back(live, frame, replayed, other->second).addVariables(image, roots);
        }
    }
    for (const FramePair& pair : pairs) {
        pair.addWords(roots);
    }
    return roots;
}

std::vector<Root> findRoots(ProcessView& process, debuginfo::ProcessImage& image) {
    std::vector<Root> roots;
    for (const auto& [cfa, frame] : ownFrames(process, image)) {
        FramePair pair(process, frame, process, frame);
        pair.addVariables(image, roots);
        pair.addWords(roots);
    }
    std::ranges::reverse(roots);
    addData(process, process, roots);
    return roots;
}

Address addressAfterRegion(ProcessView& process, const RegisterSet& thread, debuginfo::ProcessImage& image) {
    const std::vector<FrameState> frames = framesOfThread(process, thread, image);
    const auto runtime = std::find_if(frames.rbegin(), frames.rend(), [&](const FrameState& one) {
        return process.files.isOpenMp(one.code);
    });
    const auto caller = std::find_if(runtime.base(), frames.end(),
                                     [&](const FrameState& one) { return process.files.isOwn(one.code); });
    return runtime != frames.rend() && caller != frames.end() ? caller->pc : 0;
}

bool isInParallelRegion(ProcessView& process, const RegisterSet& thread, debuginfo::ProcessImage& image) {
    return std::ranges::any_of(framesOfThread(process, thread, image),
                               [&](const FrameState& frame) { return process.files.isOpenMp(frame.code); });
}

} // namespace stopline::verify
