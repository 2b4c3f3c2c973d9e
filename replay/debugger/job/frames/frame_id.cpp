#include "replay/debugger/job/frames/frame_id.h"

#include <QRegularExpression>

namespace stopline::replay {

constexpr int kFirstInterpretedNumber = 1'000'000;

LanguageId languageOfFile(const QString& path) {
    // The groups are in the order of LanguageId.
    static const QRegularExpression suffix(QStringLiteral(R"((?i)\.(?:(c|cc|[ch](?:pp|xx))|(f\w*)|(py))$)"));
    return LanguageId(std::max(suffix.match(path).lastCapturedIndex(), 0));
}

FrameId::FrameId(const mi::Frame& frame) : level(frame.level), language(languageOfFile(frame.file)) {
    if (frame.interpreted != interpreted()) { // a script needs no suffix, and Cython compiles .py files to C
        language = frame.interpreted ? LanguageId::Python : LanguageId::C;
    }
}

int FrameId::number() const {
    return interpreted() && level >= 0 ? kFirstInterpretedNumber + level : level;
}

FrameId FrameId::fromNumber(int number) {
    return number >= kFirstInterpretedNumber ? FrameId(number - kFirstInterpretedNumber, LanguageId::Python)
                                             : FrameId(number, LanguageId::Unknown);
}

} // namespace stopline::replay
