// A duration or a size that was accepted must be read back as the same from its plainest form.
#include "app/script/quantities.h"

#include <cstdlib>

using namespace stopline::app;

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    const QString text = QString::fromUtf8(reinterpret_cast<const char*>(data), qsizetype(size));
    if (const auto time = readDuration(text, BareNumber::IsSeconds)) {
        const auto again =
            readDuration(QString::number(time.value().count()) + QStringLiteral("ms"), BareNumber::IsRefused);
        if (!again || again.value() != time.value()) {
            std::abort();
        }
    }
    if (const auto bytes = readSize(text)) {
        const auto again = readSize(QString::number(bytes.value()));
        if (!again || again.value() != bytes.value()) {
            std::abort();
        }
    }
    return 0;
}
