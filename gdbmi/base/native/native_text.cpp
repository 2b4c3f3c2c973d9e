#include "gdbmi/base/native/native_text.h"

namespace stopline {

QString fromNative(std::string_view bytes) {
    return QString::fromLocal8Bit(QByteArrayView(bytes));
}

std::string toNative(const QString& text) {
    return text.toLocal8Bit().toStdString();
}

} // namespace stopline
