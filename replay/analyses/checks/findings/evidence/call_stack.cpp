#include "replay/analyses/checks/findings/evidence/call_stack.h"

#include "gdbmi/debuginfo/elf_file.h"
#include "gdbmi/gdb/gdb_libraries.h"
#include "gdbmi/source/source_file.h"
#include "replay/model/symbols/function_label.h"

#include <QDir>
#include <QRegularExpression>

namespace stopline::replay {

using namespace Qt::StringLiterals;

namespace {

using FrameResolver = std::function<CallStack(CodeAddress)>;

/// Adds the lines, and the frames of inlined functions.
CallStack expandFrame(const FindingSource& frame, const FrameResolver& resolve) {
    CallStack frames = resolve && frame.line == 0 ? resolve(frame.address) : CallStack{frame};
    for (FindingSource& one : frames) {
        one.module = frame.module;
        one.address = frame.address;
        one.owner = frame.owner == CodeOwner::User ? ownerOfSource(one.file) : frame.owner;
    }
    return frames;
}

/// Code that the compiler or linker has put into the program.
bool isGenerated(const FindingSource& frame, const CallStack& inner) {
    mi::Frame named;
    named.function = frame.function;
    named.file = frame.file;
    const bool fortranStart = frame.function == u"main" && !inner.empty() &&
                              inner.back().file == frame.file &&
                              source::isFortranFile(frame.file.toStdString());
    return frame.function == u"_start" || frame.function.startsWith(u"__libc_start") ||
           frame.function.startsWith(u"<signal") || fortranStart || mi::isSanitizerFrame(named);
}

/// The outermost of these runtime frames is what the program has called, unless that only leads to an MPI
/// function or a `throw`.
QString enteredFunction(std::span<const FindingSource> runtime, const FrameResolver& resolve) {
    // A C++ runtime with debug information names its entry points with their namespace.
    static const QRegularExpression prefix(u"^(P(?=MPI_)|(__cxxabiv1::)?_+(GI_+)?(libc_)?)"_s);
    const auto nameOf = [&](const FindingSource& frame) {
        return expandFrame(frame, resolve).back().function.remove(prefix);
    };
    for (auto frame = runtime.rbegin(); frame != runtime.rend(); ++frame) {
        if ((frame->module.contains(u"/libstopline-mpi") && nameOf(*frame).startsWith(u"MPI_")) ||
            (frame->module.contains(u"c++") && nameOf(*frame).startsWith(u"cxa_"))) {
            return nameOf(*frame);
        }
    }
    const QString name = runtime.empty() ? QString() : nameOf(runtime.back());
    return name.startsWith(u"asan") || name.startsWith(u"sanitizer") ? QString()
                                                                     : name.section(u"+0x"_s, 0, 0);
}

/// Lower is better. Sources that are at hand are more likely the user's own than those of a library that was
/// built with -g.
int placeRank(const FindingSource& frame) {
    if (frame.owner != CodeOwner::User) {
        return 3;
    }
    if (frame.line == 0) {
        return 2;
    }
    return QFileInfo::exists(frame.file) ? 0 : 1;
}

/// `caf` links the runtime into the program. Its entry points reach finalize_internal by tail calls.
bool isInCoarrayRuntime(const CallStack& frames) {
    return std::ranges::any_of(frames, [](const FindingSource& frame) {
        return frame.function.startsWith(u"_gfortran_caf_") ||
               (frame.function.startsWith(u"finalize_internal") &&
                debuginfo::ElfFile(frame.module.toStdString()).definesFunction("_gfortran_caf_init"));
    });
}

} // namespace

QString FindingSource::shortText() const {
    return line > 0 ? u"%1:%2"_s.arg(file.section(u'/', -1), QString::number(line)) : function;
}

QString FindingSource::placeText(bool path) const {
    if (line <= 0) {
        return module.section(u'/', -1);
    }
    return (path ? displayPath(file) + u':' + QString::number(line) : shortText()) +
           (approximate ? u" (approximate)"_s : QString());
}

QString FindingSource::key() const {
    constexpr std::uint64_t kPageBytes = 4096; // libraries load at different pages on each rank
    return line > 0 ? file + u':' + QString::number(line)
                    : function + u'+' + QString::number(address.value() % kPageBytes);
}

UserStack userStackOf(const CallStack& frames, const FrameResolver& resolve) {
    UserStack stack;
    CallStack owned = frames;
    for (FindingSource& frame : owned) {
        const bool lost = frame.module.isEmpty() && frame.line == 0 && (resolve || frame.function == u"??");
        if (!frame.module.isEmpty()) {
            frame.owner = ownerOfModule(frame.module);
        } else if (lost) {
            frame.owner = CodeOwner::Runtime;
        } else {
            frame.owner = CodeOwner::User;
        }
    }
    const auto isRuntime = [](const FindingSource& frame) { return frame.owner == CodeOwner::Runtime; };
    for (const FindingSource& frame : owned) {
        for (const FindingSource& one :
             frame.owner <= CodeOwner::Library ? expandFrame(frame, resolve) : CallStack()) {
            if (one.owner <= CodeOwner::Library && !isGenerated(one, stack.frames)) {
                stack.frames.push_back(one);
            }
        }
    }
    stack.inProgram = !stack.frames.empty();
    if (!stack.inProgram) {
        FindingSource first = owned.empty() ? FindingSource() : owned.front();
        const bool runtime = first.owner == CodeOwner::Runtime && !first.module.isEmpty();
        first.function = runtime ? first.module.section(u'/', -1) : first.function;
        stack.frames = runtime ? CallStack{first} : expandFrame(first, resolve);
        stack.place = stack.frames.front();
        return stack;
    }
    stack.entered = enteredFunction({owned.begin(), std::ranges::find_if_not(owned, isRuntime)}, resolve);
    stack.place = std::ranges::min(stack.frames, {}, placeRank);
    // A template from a system header is compiled into the user's program, with the user's arguments.
    if (const FindingSource& first = stack.frames.front();
        first.owner == CodeOwner::Library &&
        (first.address.value() == 0 || ownerOfModule(first.module) == first.owner)) {
        stack.library = (first.module.isEmpty() ? first.file : first.module).section(u'/', -1);
    } else if (isInCoarrayRuntime(stack.frames)) {
        stack.library = u"OpenCoarrays"_s;
    }
    return stack;
}

bool isSameStack(const CallStack& one, const CallStack& other) {
    return std::ranges::equal(one, other, {}, &FindingSource::key, &FindingSource::key);
}

QStringList stackLines(const CallStack& stack, bool paths) {
    QStringList lines;
    for (const FindingSource& frame : stack) {
        const QString place = frame.placeText(paths);
        QString text = functionLabel(frame.function);
        if (frame.line > 0) {
            text = text.isEmpty() ? place : text + u" at "_s + place;
        } else if (!text.startsWith(place)) {
            text += u" in "_s + place;
        }
        lines << u"#%1 %2"_s.arg(QString::number(lines.size()), text);
    }
    return lines;
}

QString displayPath(const QString& file) {
    const QString relative = QDir::current().relativeFilePath(file);
    return relative.startsWith(u"../") ? file : relative;
}

} // namespace stopline::replay
