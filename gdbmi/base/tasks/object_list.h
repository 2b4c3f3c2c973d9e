#pragma once

#include <QList>
#include <QPointer>

#include <algorithm>
#include <utility>

namespace stopline {

/// The objects of one kind that an owner has created, and that may delete themselves. The owner has the list
/// as a member, and is the parent of the objects. It calls deleteAll() if they must end before its other
/// members do.
template <typename Object>
class ObjectList {
  public:
    void add(Object* object) {
        m_objects.removeIf([](const QPointer<Object>& one) { return one.isNull(); });
        m_objects.append(object);
    }
    /// An object counts until it is destroyed, also after deleteLater().
    [[nodiscard]] qsizetype size() const {
        return std::ranges::count_if(m_objects, [](const QPointer<Object>& one) { return !one.isNull(); });
    }
    /// Deletes the oldest object first.
    void deleteAll() {
        const QList<QPointer<Object>> objects = std::exchange(m_objects, {});
        for (const QPointer<Object>& object : objects) {
            delete object.data();
        }
    }

  private:
    QList<QPointer<Object>> m_objects;
};

} // namespace stopline
