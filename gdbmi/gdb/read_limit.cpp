#include "gdbmi/gdb/read_limit.h"

#include <algorithm>
#include <array>
#include <string>
#include <utility>

namespace stopline::mi {

QByteArray ReadLimit::around(const QByteArray& line) const {
    constexpr std::array kReading{"-stack-list-variables", "-data-evaluate-expression", "-var-create",
                                  "-var-list-children",    "-var-evaluate-expression",  "-var-update"};
    const QByteArrayView request = QByteArrayView(line).sliced(std::max<qsizetype>(line.indexOf('-'), 0));
    if (!m_offered ||
        std::ranges::none_of(kReading, [&](const char* name) { return request.startsWith(name); })) {
        return line;
    }
    // The tokens of requests begin at 1.
    return "0-interpreter-exec console \"stopline-limit 1\"\n" + line +
           "0-interpreter-exec console \"stopline-limit 0\"\n";
}

bool ReadLimit::take(Record& record) {
    if (record.type == RecordType::LogStream && record.text.starts_with("stopline-limit-offered")) {
        m_offered = true;
        return true;
    }
    // gdb only logs that, and answers with an incomplete value.
    if (record.type == RecordType::LogStream &&
        record.text.find("'KeyboardInterrupt'") != std::string::npos) {
        m_printerInterrupted = true;
    } else if (record.type == RecordType::Result && std::exchange(m_printerInterrupted, false) &&
               record.token) {
        record = parseLine(std::to_string(*record.token) + R"(^error,msg="Quit")");
    }
    return record.type == RecordType::Result && record.token == 0U;
}

} // namespace stopline::mi
