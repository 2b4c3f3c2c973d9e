#include "tracelib/preload/rank/python/python_stack.h"
#include "tracelib/preload/rank/python/frame_reader.h"

#include <algorithm>
#include <cstdio>
#include <cstring>
#include <fcntl.h>
#include <string_view>

namespace stopline::preload {

namespace {

using Object = PythonApi::Object;

/// Owns a reference, which may be null.
class PythonReference {
  public:
    explicit PythonReference(Object object) : m_object(object) {}
    ~PythonReference() { python.release(m_object); }
    PythonReference(const PythonReference&) = delete;
    PythonReference& operator=(const PythonReference&) = delete;

    [[nodiscard]] Object get() const { return m_object; }
    [[nodiscard]] const char* utf8() const {
        const char* text = m_object != nullptr ? python.utf8(m_object, nullptr) : nullptr;
        if (text == nullptr) {
            python.restoreError(nullptr, nullptr, nullptr);
        }
        return text != nullptr ? text : "";
    }

  private:
    Object m_object;
};

/// Cython adds entries to a traceback, with paths from the folder in which their package was built.
bool isAbsentCythonSource(const char* file) {
    const std::string_view name(file);
    return (name.ends_with(".pyx") || name.ends_with(".pxi")) &&
           kernel(SYS_faccessat, AT_FDCWD, file, F_OK) != 0;
}

/// A traceback leads from the outermost frame to the one that has raised the exception.
void readTraceback(Object traceback, ScriptStack& stack) {
    // The exception keeps all these objects alive.
    for (Object entry = traceback; entry != nullptr;) {
        const PythonReference frame(python.namedAttribute(entry, "tb_frame"));
        if (frame.get() == nullptr) { // None ends the chain
            python.restoreError(nullptr, nullptr, nullptr);
            break;
        }
        if (stack.count == ScriptStack::kMostFrames) {
            std::copy_n(stack.frames + 1, --stack.count, stack.frames);
        }
        stack.add(PythonReference(python.codeOf(frame.get())).get(),
                  int(python.integer(PythonReference(python.namedAttribute(entry, "tb_lineno")).get())));
        entry = PythonReference(python.namedAttribute(entry, "tb_next")).get();
    }
    std::reverse(stack.frames, stack.frames + stack.count);
}

/// The arguments of this event are the hook, and the type, value and traceback of the exception.
int onAuditEvent(const char* event, Object arguments, void* observer) {
    if (std::strcmp(event, "sys.excepthook") != 0) {
        return 0;
    }
    const PythonScope scope;
    ScriptStack stack;
    readTraceback(python.tupleItem(arguments, 3), stack);
    const PythonReference type(python.namedAttribute(python.tupleItem(arguments, 1), "__name__"));
    const char* name = type.utf8();
    const PythonReference value(python.text(python.tupleItem(arguments, 2)));
    const char* message = value.utf8();
    char text[400];
    std::snprintf(text, sizeof text, "%.80s%s%.*s", name, message[0] != '\0' ? ": " : "",
                  int(std::min<std::size_t>(std::strcspn(message, "\r\n"), 300)), message);
    if (std::strcmp(name, "KeyboardInterrupt") != 0) {
        reinterpret_cast<void (*)(const char*, const ScriptStack&)>(observer)(text, stack);
    }
    return 0;
}

} // namespace

void ScriptStack::add(Object code, int line) {
    static constinit Object fileKey = nullptr;
    static constinit Object functionKey = nullptr;
    if (functionKey == nullptr) {
        fileKey = python.intern("co_filename");
        functionKey = python.intern("co_name");
    }
    // The code object keeps both texts alive.
    const char* file = PythonReference(python.attribute(code, fileKey)).utf8();
    if (file[0] != '\0' && file[0] != '<' && line > 0 &&
        !isAbsentCythonSource(file)) { // not "<frozen importlib>"
        frames[count++] = {file, PythonReference(python.attribute(code, functionKey)).utf8(), line};
    }
}

void ScriptStack::readFrames() {
    const PythonScope scope;
    // The interpreter keeps the frames that are running alive.
    FrameReader::forEachFrame(python.threadState(), [this](const void* frame, Object code) {
        add(code, python.lineOfInstruction(code, FrameReader::instructionOf(frame, code)));
        return count < kMostFrames;
    });
}

void watchPythonExceptions(void (*observer)(const char* text, const ScriptStack& stack)) {
    if (PythonScope::possible()) {
        const PythonScope scope;
        python.addAuditHook(onAuditEvent, reinterpret_cast<void*>(observer));
    }
}

} // namespace stopline::preload
