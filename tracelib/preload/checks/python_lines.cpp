#include "tracelib/preload/checks/python_lines.h"

#include "tracelib/format/data_log.h"

#include <cerrno>
#include <dlfcn.h>
#include <link.h>

namespace stopline::preload {

PythonLines::PythonLines() {
    const auto findMpi4py = [](dl_phdr_info* module, std::size_t, void* data) {
        auto& self = *static_cast<PythonLines*>(data);
        for (const ElfW(Phdr) & segment : std::span(module->dlpi_phdr, module->dlpi_phnum)) {
            if (segment.p_type == PT_LOAD && (segment.p_flags & PF_X) != 0 &&
                std::strstr(module->dlpi_name, "/mpi4py/MPI.") != nullptr) {
                self.m_begin = Word(module->dlpi_addr + segment.p_vaddr);
                self.m_end = self.m_begin + Word(segment.p_memsz);
            }
        }
        return 0;
    };
    dl_iterate_phdr(findMpi4py, this);
    const auto need = [this]<typename Function>(Function& function, const char* name) {
        function = m_end != 0 ? reinterpret_cast<Function>(dlsym(RTLD_DEFAULT, name)) : nullptr;
        m_end = function != nullptr ? m_end : 0;
    };
    need(m_isInitialized, "Py_IsInitialized");
    need(m_lock, "PyGILState_Ensure");
    need(m_unlock, "PyGILState_Release");
    need(m_currentFrame, "PyEval_GetFrame");
    need(m_lineNumber, "PyFrame_GetLineNumber");
    need(m_code, "PyFrame_GetCode");
    need(m_attribute, "PyObject_GetAttrString");
    need(m_utf8, "PyUnicode_AsUTF8AndSize");
    need(m_release, "Py_DecRef");
    need(m_pendingError, "PyErr_Occurred");
    need(m_clearError, "PyErr_Clear");
}

PythonLines::Line PythonLines::lineOf(CodeAddress site) const {
    Line line;
    if (Word(site.value()) < m_begin || Word(site.value()) >= m_end || m_isInitialized() == 0) {
        return line;
    }
    const int savedErrno = errno;
    const int state = m_lock();
    if (void* frame = m_pendingError() == nullptr ? m_currentFrame() : nullptr) {
        void* code = m_code(frame);
        void* name = m_attribute(code, "co_filename");
        line.file = name != nullptr ? m_utf8(name, nullptr) : nullptr;
        line.number =
            line.file != nullptr && line.file[0] != '<' ? m_lineNumber(frame) : 0; // not "<frozen importlib>"
        m_release(name);
        m_release(code);
        m_clearError();
    }
    m_unlock(state);
    errno = savedErrno;
    return line;
}

void PythonLines::log(const CallMark& call, const Line& line) {
    const std::string_view file = line.number > 0 ? line.file : "";
    const std::uint64_t hash = file.empty() ? m_lastFile : trace::contentHash(file.data(), file.size());
    if (m_end != 0 && (line.number != m_lastNumber || hash != m_lastFile || call.thread != m_lastThread)) {
        CheckRecord record;
        record.kind = CheckRecord::Kind::Line;
        record.call = {call.event, call.thread, 1, true};
        record.count = std::uint64_t(line.number);
        record.text = std::exchange(m_lastFile, hash) != hash ? file : "";
        m_lastNumber = line.number;
        m_lastThread = call.thread;
        Reporter::write(record);
    }
}

} // namespace stopline::preload
